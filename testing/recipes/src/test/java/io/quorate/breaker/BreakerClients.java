package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.Update;
import io.quorate.spi.testing.ModelFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Breakers on the model, and a peer whose entries a test writes by hand. */
abstract class BreakerClients extends ModelClients {

    static final String NAME = "payments";
    static final Key ROOT = BreakerEntries.rootOf(NAME);
    static final Key STATE = BreakerEntries.stateKey(ROOT);
    static final SharedState OPEN = SharedState.INITIAL.to(State.OPEN);
    static final SharedState HALF_OPEN = OPEN.to(State.HALF_OPEN);
    static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    private @Nullable Quorate peer;

    final Quorate peer() {
        if (peer == null) {
            peer = open("peer", MINUTE);
        }
        return peer;
    }

    final CircuitBreaker breaker() {
        return open("a", MINUTE).circuitBreaker(NAME);
    }

    final CircuitBreaker breaker(CircuitBreakerOptions.Builder options) {
        return CircuitBreaker.of(open("a", MINUTE), NAME, options.build());
    }

    final void write(Key key, Bytes value) {
        await(Update.run(peer(), key, found -> Update.put(value, true)));
        settle();
    }

    final void share(SharedState state) {
        write(STATE, state.encode());
    }

    /** Publishes a window of the peer, with the given seconds between its calls. */
    final void publishPeer(int pause) {
        write(
                ROOT.child("windows").child("peer"),
                new PublishedWindow(0, RecentCalls.NONE, pause, "peer", false).encode());
    }

    final SharedState shared() {
        return SharedState.decode(valueOf(peer(), STATE).orElse(null));
    }

    final List<Key> children(String parent) {
        return keys().stream().filter(key -> key.isChildOf(ROOT.child(parent))).toList();
    }

    final Set<Key> keys() {
        return ((ModelFixture) fixture()).service().keys();
    }

    /** Holds back the next commit of the altered client, until the returned action runs. */
    final Runnable delayNextCommit() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        altered.put("commit", call -> () -> {
            altered.remove("commit");
            return release.thenCompose(released -> (CompletableFuture<?>) call.get());
        });
        return () -> {
            assertThat(altered).as("a commit was held back").doesNotContainKey("commit");
            release.complete(true);
            settle();
        };
    }

    final int commits() {
        return Collections.frequency(operations, "commit");
    }

    /** Tries calls that end at once, and returns how many have passed. */
    static int call(CircuitBreaker breaker, int times, boolean succeeds) {
        int passed = 0;
        for (int i = 0; i < times; i++) {
            Optional<Permission> permission = breaker.tryAcquirePermission();
            permission.ifPresent(
                    succeeds ? Permission::onSuccess : call -> call.onError(new IOException("it is down")));
            passed += permission.isPresent() ? 1 : 0;
        }
        return passed;
    }

    /** Tries a call that would succeed, at regular times. */
    final void callEvery(int seconds, int times, CircuitBreaker... breakers) {
        for (int i = 0; i < times; i++) {
            Stream.of(breakers).forEach(breaker -> call(breaker, 1, true));
            pass(seconds);
        }
    }

    final void pass(double seconds) {
        time().advance(Duration.ofMillis(Math.round(seconds * 1_000)));
    }

    static void assertIs(CircuitBreaker breaker, State state, Authority authority) {
        assertThat(breaker.view())
                .returns(state, CircuitBreaker.View::state)
                .returns(authority, CircuitBreaker.View::authority);
    }

    static List<String> logOf(Runnable action) {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return log.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
