package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.lease.LockLease;
import io.quorate.support.FreePorts;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.apache.curator.test.TestingServer;
import org.jspecify.annotations.Nullable;

/** Gives each test new, empty backends of all kinds. The servers start when a test first needs them. */
public final class TestBackends {

    /** The kinds of backends. */
    enum Kind {
        EMBEDDED,
        ZOOKEEPER,
        POSTGRESQL
    }

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private @Nullable PostgresServer postgres;
    private int databases;

    /** Returns the URI of an empty backend. An embedded one is reached through its ZooKeeper port. */
    String create(Kind kind) throws Exception {
        return switch (kind) {
            case EMBEDDED -> uriOf(closeLater(EmbeddedEnsemble.inMemory(1).start()));
            case ZOOKEEPER -> "zookeeper://" + closeLater(new TestingServer()).getConnectString() + "/shop";
            case POSTGRESQL -> createDatabase();
        };
    }

    String uriOf(EmbeddedEnsemble ensemble) throws IOException {
        ZooKeeperPort port = closeLater(ensemble.openZooKeeperPort(0));
        return "zookeeper://" + port.connectString();
    }

    private String createDatabase() {
        if (postgres == null) {
            postgres = closeLater(PostgresServer.start());
        }
        String name = "shop" + ++databases;
        postgres.administer("create database " + name + " owner " + PostgresServer.USER);
        return postgres.uri().replace("/" + PostgresServer.DATABASE, "/" + name);
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }

    /** Runs the command in this process, expects a status, and returns all that it has printed. */
    static String run(int status, Object... arguments) {
        return runWith(Map.of(), status, arguments);
    }

    /** Runs the command as {@link #run} does, with the variables for credentials. */
    static String runWith(Map<String, String> environment, int status, Object... arguments) {
        Commands.Result result = Commands.runWith(environment, Quorate.Builder::open, arguments);
        assertThat(result.status()).as("%s", result).isEqualTo(status);
        return result.printed();
    }

    /** Writes the settings of the only member of a new cluster, and returns their file. */
    public static Path memberSettings(Path directory) throws IOException {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "5a".repeat(32));
        return Files.writeString(directory.resolve("member.properties"), """
                cluster=shop
                member=1
                member.1=127.0.0.1:%d
                directory=data
                bootstrap=true
                key.file=%s
                """.formatted(
                        FreePorts.find(1).get(0), key.getFileName()));
    }

    static long token(Quorate client) throws InterruptedException {
        try (LockLease lease = client.lock("orders").acquire()) {
            return lease.token();
        }
    }

    static long token(String uri) throws InterruptedException {
        try (Quorate client = Quorate.open(uri)) {
            return token(client);
        }
    }

    void close() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }
}
