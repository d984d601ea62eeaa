package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.lease.LockLease;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.jspecify.annotations.Nullable;

/** Gives each test new, empty backends of all kinds. The servers start when a test first needs them. */
final class TestBackends {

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
        StringWriter printed = new StringWriter();
        int actual = QuorateCommand.commandLine(Quorate.Builder::open, environment)
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(actual).as("%s", printed).isEqualTo(status);
        return printed.toString();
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
