import io.quorate.embedded.EmbeddedBackendProvider;
import io.quorate.spi.BackendProvider;
import io.quorate.spi.BackupProvider;

/** The embedded backend: a quorum engine that lives inside the processes it serves. */
@SuppressWarnings("module") // The testing module is compiled after this one.
module io.quorate.backend.embedded {
    requires transitive io.quorate.recipes;
    requires org.slf4j;
    // For members that are watched over JMX: an MBeanServer is a parameter of one method.
    requires transitive java.management;
    requires static transitive org.jspecify;

    exports io.quorate.embedded;

    // The testing module causes faults between the parts of an ensemble.
    exports io.quorate.embedded.internal.log.disk to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.member to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.session to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.transport to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.tree to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.tree.txn to
            io.quorate.testing.junit;
    exports io.quorate.embedded.internal.zab to
            io.quorate.testing.junit;

    uses BackupProvider;

    provides BackendProvider with
            EmbeddedBackendProvider;
}
