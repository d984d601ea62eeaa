package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.SessionEventLoop;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Gate
final class LostSessionCheckTest {

    /** A leader that was seen during an earlier outage must not end the session early in the next one. */
    @Test
    void eachOutageGetsTwoTimeoutsBeforeTheSessionIsLost() throws Exception {
        Duration timeout = Duration.ofMillis(6);
        AtomicLong clock = new AtomicLong();
        AtomicInteger answers = new AtomicInteger();
        BlockingQueue<Integer> lostAfter = new LinkedBlockingQueue<>();
        SessionEventLoop eventLoop = new SessionEventLoop(Ticker.system());
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                Servers asked = new Servers(optionsFor(servers))) {
            // The check reads this clock once for each answer, so one timeout passes between two answers.
            Ticker ticker = () -> {
                answers.incrementAndGet();
                return clock.addAndGet(timeout.toNanos());
            };
            LostSessionCheck check = new LostSessionCheck(
                    eventLoop, ticker, timeout, asked, () -> 0, reason -> lostAfter.add(answers.getAndSet(0)));

            for (int round = 1; round <= 3; round++) {
                eventLoop.execute(check::begin);

                // An answer that comes too late on a busy machine starts the count again.
                assertThat(lostAfter.take()).isGreaterThanOrEqualTo(4);
            }
        } finally {
            eventLoop.terminate();
        }
    }

    @Test
    @Full
    void laggingFollowerBesideItsLeaderIsNoSignOfLostData() throws Exception {
        BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
        SessionEventLoop eventLoop = new SessionEventLoop(Ticker.system());
        try (ZooKeeperServers servers = ZooKeeperServers.ensemble(3);
                Servers asked = new Servers(optionsFor(servers))) {
            long seen = servers.lastZxid(servers.leader());
            servers.setLastZxid((servers.leader() + 1) % servers.size(), seen - 1);
            LostSessionCheck check = new LostSessionCheck(
                    eventLoop, Ticker.system(), Duration.ofMillis(6), asked, () -> seen, reasons::add);

            eventLoop.execute(check::begin);

            // No connection stops this check, so it continues until its time limit.
            assertThat(reasons.take()).contains("two session timeouts");
        } finally {
            eventLoop.terminate();
        }
    }

    private static ClientOptions optionsFor(ZooKeeperServers servers) {
        Duration timeout = ClientOptions.DEFAULT_CONNECTION_TIMEOUT;
        return new ClientOptions(
                servers.connectString(),
                timeout,
                Key.ROOT,
                List.of(),
                false,
                List.of(),
                false,
                Map.of(),
                1,
                1,
                false,
                null,
                Ticker.system());
    }
}
