package io.quorate.config.internal.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigModel;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A publisher whose link stalls at each of its requests in turn, while its caller gives up and another one publishes.
 */
final class LatePublishTest extends ConfigModel {

    private static final Set<String> REQUESTS = Set.of("commit", "get", "list", "snapshot");

    record Limit(int max) {}

    /** The requests that the link holds. They arrive when it returns, even if they were cancelled. */
    private final List<Runnable> held = new ArrayList<>();

    private boolean hasReturned;
    private int requests;

    LatePublishTest() {
        super(1, Duration.ofMillis(1));
    }

    /** A publish sends four reads, its candidate, and its commit. */
    static Stream<Arguments> stalls() {
        return IntStream.rangeClosed(1, 6)
                .boxed()
                .flatMap(at -> Stream.of(Arguments.of(at, true), Arguments.of(at, false)));
    }

    @ParameterizedTest
    @MethodSource("stalls")
    void callThatTimedOutNeverOverwritesALaterPublish(int stalledRequest, boolean isFollowed) {
        ConfigPublisher other = open("b").configPublisher(NAME);
        await(other.publishAsync(max(10)));
        ConfigWatcher<Limit> watcher = ConfigWatcher.builder(NAME, Limit.class).start(open("instance"));
        await(watcher.awaitAsync(any -> true));
        ConfigPublisher stalling = stallingAt(stalledRequest);

        QuorateException failure = catchThrowableOfType(QuorateException.class, () -> stalling.publish(max(20)));
        if (isFollowed) {
            await(other.publishAsync(max(30)));
        }
        restoreLink();
        pass(30);

        // Only the commit may still arrive, and the caller has been told so.
        boolean wasSent = stalledRequest == 6;
        assertThat(failure).isInstanceOf(wasSent ? OutcomeUnknownException.class : TimeoutExceededException.class);
        assertThat(watcher.current().value().max()).isEqualTo(isFollowed ? 30 : wasSent ? 20 : 10);
        assertThat(model.service().keys()).noneMatch(key -> key.name().startsWith(ConfigTree.CANDIDATE));
    }

    @Test
    void cancelledCallSendsNoCommit() {
        ConfigPublisher other = open("b").configPublisher(NAME);
        await(other.publishAsync(max(10)));
        CompletableFuture<?> publish = stallingAt(1).publishAsync(max(20));
        pass(1);

        publish.cancel(false);
        restoreLink();
        pass(30);

        assertThat(await(other.readAsync()).revision()).isEqualTo(1);
    }

    private ConfigPublisher stallingAt(int request) {
        Backend stalling = AlteredBackend.intercepting(
                model.newBackend(),
                (target, method, arguments, call) ->
                        REQUESTS.contains(method) && ++requests >= request && !hasReturned ? hold(call) : call.get());
        return open(stalling, options("a")).configPublisher(NAME);
    }

    private void restoreLink() {
        hasReturned = true;
        held.forEach(Runnable::run);
    }

    private CompletableFuture<?> hold(Supplier<?> request) {
        CompletableFuture<Object> reply = new CompletableFuture<>();
        held.add(() -> ((CompletableFuture<?>) request.get()).whenComplete((value, failure) -> {
            if (failure == null) {
                reply.complete(value);
            } else {
                reply.completeExceptionally(failure);
            }
        }));
        return reply;
    }
}
