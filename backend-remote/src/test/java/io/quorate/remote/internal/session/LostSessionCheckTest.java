package io.quorate.remote.internal.session;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.Operation;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.kit.SessionEventLoop;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    private static ClientOptions optionsFor(ZooKeeperServers servers) {
        Duration timeout = ClientOptions.DEFAULT_CONNECTION_TIMEOUT;
        return new ClientOptions(servers.connectString(), timeout, Key.ROOT, List.of(), false, List.of(), false, Map.of(), 1, false, null, Ticker.system());
    }
}
