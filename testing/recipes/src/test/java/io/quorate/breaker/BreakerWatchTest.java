package io.quorate.breaker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The breakers of a client lose their watch or their session, and get another. */
final class BreakerWatchTest extends BreakerClients {

    @Test
    void refusedWatchIsLoggedOnceAndTriedAgain() {
        refuseAtOnce("watch(SUBTREE)");
        Quorate client = openAltered();

        assertThat(logOf(() -> {
                    CircuitBreaker.connect(client);
                    pass(3);
                }))
                .filteredOn(line -> line.contains("until they get a watch"))
                .hasSize(1);

        CircuitBreaker breaker = client.circuitBreaker(NAME);
        assertIs(breaker, State.CLOSED, Authority.DETACHED);
        altered.clear();
        pass(1.1);
        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void newWatchFindsThatAllEntriesHaveGone() {
        List<Runnable> ends = new ArrayList<>();
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            Object result = call.get();
            if (result instanceof Watch watch && arguments.contains(CircuitBreaker.ROOT)) {
                ends.add(() -> {
                    watch.close();
                    ((WatchListener) requireNonNull(arguments.get(2))).onEnd(refusal());
                });
            }
            return result;
        });
        CircuitBreaker breaker = open(backend, options("a")).circuitBreaker(NAME);
        share(OPEN);

        ends.get(0).run();
        assertIs(breaker, State.OPEN, Authority.DETACHED);
        fixture().deleteRaw(STATE);
        fixture().deleteRaw(ROOT);
        pass(3);

        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
        assertThat(ends).hasSize(2);
    }

    @Test
    void idleBreakerFollowsItsConnectionAndItsNextSession() {
        Quorate client = open("a", MINUTE);
        Session session = session(client);
        List<Authority> seen = new ArrayList<>();
        client.circuitBreaker(NAME).onChange(change -> seen.add(change.authority()));

        fixture().cut(session);
        pass(1);
        fixture().restore(session);
        pass(2);
        fixture().expire(session);
        pass(2);

        assertThat(seen)
                .containsExactly(
                        Authority.CLUSTER,
                        Authority.DETACHED,
                        Authority.CLUSTER,
                        Authority.DETACHED,
                        Authority.CLUSTER);
    }

    @Test
    void breakersJoinASessionThatAnotherRecipeOpens() {
        fixture().stopService();
        Quorate client = openLazily("a");
        long before = time().ticker().nanos();
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        assertThat(Duration.ofNanos(time().ticker().nanos() - before)).hasSeconds(1);
        pass(120);

        fixture().startService();
        session(client);
        pass(1.1);

        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void connectFailsWhenTheClientCloses() {
        refuseAtOnce("watch(SUBTREE)");
        Quorate client = openAltered();
        CompletableFuture<Void> connected = CircuitBreaker.connect(client);

        await(client.closeAsync());
        settle();

        assertThat(connected).isCompletedExceptionally();
        assertThat(CircuitBreaker.connect(client)).isCompletedExceptionally();
        assertThatThrownBy(() -> CircuitBreaker.allOf(client)).isInstanceOf(SessionClosedException.class);
    }

    @Test
    void firstBreakerKeepsTheInterruptOfItsCaller() {
        Quorate client = open("a");
        Thread.currentThread().interrupt();

        client.circuitBreaker(NAME);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void stateOfAnotherVersionIsLoggedOnce() {
        breaker();

        assertThat(logOf(() -> write(STATE, Bytes.utf8("quorate breaker 2"))))
                .anyMatch(line -> line.contains("does not understand"));
        assertThat(logOf(() -> publishPeer(1))).noneMatch(line -> line.contains("does not understand"));
    }

    @Test
    void runningInstanceIgnoresTheClockOfTheOperator() {
        CircuitBreaker breaker = breaker();
        pass(100);

        share(SharedState.INITIAL.overriddenBy(ManualOverride.forcedOpen("repair", MINUTE), 0));

        assertThat(breaker.view().retryAfter().orElseThrow()).isBetween(MINUTE.minusSeconds(1), MINUTE);
        assertThat(breaker.view().revision())
                .isEqualTo(await(peer().getAsync(STATE)).orElseThrow().modRevision());
    }

    @Test
    void limitOfOpenBreakersIsLoggedOnce() {
        EntryQuota quota = new EntryQuota();
        for (int i = 0; i < EntryQuota.LIMIT; i++) {
            quota.setOpen(ROOT.child("host-" + i), true);
        }

        assertThat(logOf(() -> quota.mayOpen(ROOT))).anyMatch(line -> line.contains("limit of 200"));
        assertThat(logOf(() -> quota.mayOpen(ROOT))).noneMatch(line -> line.contains("limit of 200"));
    }

    @Test
    void windowsOfAnEndedSessionDoNotCountForTheLimit() {
        Quorate client = open("a");
        for (int host = 0; host < EntryQuota.HEALTHY_LIMIT; host++) {
            call(client.circuitBreaker("hosts/" + host), 1, true);
        }
        pass(2);

        fixture().expire(session(client));
        pass(3);

        assertThat(keys())
                .filteredOn(key -> key.toString().contains("/windows/"))
                .hasSize(EntryQuota.HEALTHY_LIMIT);
    }
}
