/** Tests of applications on an embedded ensemble that fails on command. */
module io.quorate.testing.junit {
    requires transitive io.quorate.backend.embedded;
    requires java.sql;
    requires org.slf4j;
    requires static transitive org.jspecify;
    // Tests in virtual time need no test framework.
    requires static transitive org.junit.jupiter.api;

    exports io.quorate.testing.junit;
}
