package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cli.output.ExitStatus;
import io.quorate.lease.Lease;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code lock} and {@code lead} on PostgreSQL, where no other client ends the session of a crashed holder. */
@NeedsPostgres
@Gate
final class CrashedHolderTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    /** The command's role may only call the routines, as the guide recommends. */
    @BeforeAll
    static void createRole() throws InterruptedException {
        Quorate.open(SERVER.uri()).close();
        SERVER.administer("create role cron login; create role crashed login in role cron");
        SERVER.query("grant usage on schema quorate to cron; grant execute on all routines in schema quorate to cron");
    }

    private static String uriOf(String role) {
        return SERVER.uri().replace(PostgresServer.USER + "@", role + "@");
    }

    private static Lease hold(Quorate client, String command, String name) throws InterruptedException {
        if (command.equals("lock")) {
            return client.lock(name).acquire();
        }
        var latch = client.leaderLatch(name);
        latch.start();
        return latch.await();
    }

    private static Commands.Result run(String command, String name, String wait) {
        return Commands.run(
                Quorate.Builder::open,
                "--uri=" + uriOf("cron"),
                "--session-timeout=3s",
                command,
                name,
                "--wait=" + wait,
                "--grace=500ms",
                "--",
                "true");
    }

    @ParameterizedTest
    @CsvSource({"lock, 0", "lock, 100ms", "lead, 100ms"})
    void commandOutwaitsAnOverdueHolder(String command, String wait) throws InterruptedException {
        String name = "crashed-" + wait;
        try (Quorate crashed = Quorate.builder()
                .ownerName("crashed")
                .sessionTimeout(Duration.ofSeconds(2))
                .open(uriOf("crashed"))) {
            Lease lease = hold(crashed, command, name);
            SERVER.administer("alter role crashed nologin");
            SERVER.administer(
                    "select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = 'crashed'");
            // The server's clock shows the holder as overdue while its lease is still valid, as after a jump.
            SERVER.query("update quorate.sessions set renewed_at = now() - interval '1 day' where owner = 'crashed'");

            Commands.Result result = run(command, name, wait);
            boolean overlaps = lease.isHeld();
            SERVER.administer("alter role crashed login");

            assertThat(result.status()).as(result.err()).isZero();
            assertThat(result.err()).contains("crashed, which has stopped sending heartbeats");
            assertThat(overlaps).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"lock, 0", "lock, 100ms", "lead, 100ms"})
    void commandDoesNotOutwaitALiveHolder(String command, String wait) throws InterruptedException {
        try (Quorate holder = Quorate.open(SERVER.uri())) {
            Lease lease = hold(holder, command, "live");

            Commands.Result result = run(command, "live", wait);

            assertThat(result.status()).as(result.err()).isEqualTo(ExitStatus.NOT_ACQUIRED);
            assertThat(result.err()).doesNotContain("heartbeats");
            assertThat(lease.isHeld()).isTrue();
        }
    }
}
