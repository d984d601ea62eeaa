package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import io.quorate.lease.LockLease;
import io.quorate.support.postgres.PostgresServer;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The command and the inspector on PostgreSQL. */
final class PostgresCommandTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    @AutoClose
    private final Quorate application =
            Quorate.builder().ownerName("shop-1").namespace(Key.of("shop")).open(SERVER.uri());

    PostgresCommandTest() throws InterruptedException {}

    /** Runs a command that must succeed, and returns its output. */
    private static String run(String... arguments) {
        StringWriter printed = new StringWriter();
        int status = QuorateCommand.commandLine(Quorate.Builder::open)
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(Stream.concat(Stream.of("--uri", SERVER.uri(), "--namespace", "shop"), Stream.of(arguments))
                        .toArray(String[]::new));
        assertThat(status).as("%s", printed).isZero();
        return printed.toString();
    }

    @Test
    void holderIsShownAndEvicted() throws Exception {
        LockLease lease = application.lock("orders").acquire();
        assertThat(run("who", "orders")).contains("shop-1");
        assertThat(run("members")).contains("postgresql");

        run("evict", "orders", "--token", Long.toString(lease.token()));

        run("lock", "orders", "--wait", "0", "--", "true");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !lease.isHeld());
    }

    @Test
    void configurationIsPublished() {
        run("config", "publish", "prices", "discount=5");

        assertThat(run("config", "get", "prices", "discount")).contains("5");
    }

    @Test
    void inspectorShowsAHolder() throws Exception {
        try (LockLease lease = application.lock("stock").acquire();
                Inspector inspector = Inspector.start(
                        application, InspectorOptions.builder().port(0).build())) {
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                try (InputStream rows = inspector
                        .uri()
                        .resolve("api/rows?section=LOCK&sort=urgent")
                        .toURL()
                        .openStream()) {
                    assertThat(new String(rows.readAllBytes(), StandardCharsets.UTF_8))
                            .contains("stock", "shop-1");
                }
            });
            assertThat(lease.isHeld()).isTrue();
        }
    }
}
