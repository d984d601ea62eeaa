package io.quorate.spring.internal.imports;

import io.quorate.Quorate;
import java.util.UUID;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.encrypt.EncryptorFactory;

/** Starts applications whose backend has a URI, so that they load their import in the config data phase. */
class EarlyImportFixture extends ImportFixture {

    static final String KEY = "master";

    @SuppressWarnings("NullAway.Init")
    private static TestingServer server;

    final String uri = "zookeeper://127.0.0.1:" + server.getPort() + "/" + UUID.randomUUID();

    @BeforeAll
    static void startServer() throws Exception {
        server = new TestingServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    static String cipher(String value) {
        return "{cipher}" + new EncryptorFactory().create(KEY).encrypt(value);
    }

    @Override
    Quorate openOperator() throws InterruptedException {
        return Quorate.open(uri);
    }

    @Override
    SpringApplicationBuilder withBackend(SpringApplicationBuilder application) {
        return application.properties("quorate.uri=" + uri);
    }
}
