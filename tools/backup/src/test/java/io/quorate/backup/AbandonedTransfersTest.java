package io.quorate.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Bytes;
import io.quorate.QuorateException;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.testing.AlteredBackend;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stalls the links at each request of each blocking method of {@link Backups}, until a timeout or an interrupt ends the
 * call. Afterwards it has no session and no commit that a backend could still send, and it has denied no change.
 */
final class AbandonedTransfersTest extends TwoSites {

    private enum Stall {
        /** No further request arrives. */
        REQUESTS,
        /** The requests arrive, but no further reply does. */
        REPLIES,
        /** The caller is interrupted while one request waits. The links work for the undo. */
        INTERRUPT
    }

    private final Set<String> breaches = new TreeSet<>();

    static Stream<String> methods() {
        return Stream.of(Backups.class.getDeclaredMethods())
                .filter(method -> method.getModifiers() == Modifier.PUBLIC)
                .filter(method -> List.of(method.getExceptionTypes()).contains(InterruptedException.class))
                .map(Method::getName)
                .distinct()
                .sorted();
    }

    @Gate
    @ParameterizedTest
    @MethodSource("methods")
    void callEndsCleanlyAtEachCommit(String method) throws Exception {
        abandonAtEach(method, Set.of(method.equals("backup") ? "snapshot" : "commit"));
    }

    @Full
    @ParameterizedTest
    @MethodSource("methods")
    void callEndsCleanlyAtEachRead(String method) throws Exception {
        abandonAtEach(method, Set.of("get", "list", "snapshot"));
    }

    private void abandonAtEach(String method, Set<String> requests) throws Exception {
        backUp();
        for (Stall stall : Stall.values()) {
            int passing = 0;
            while (abandon(method, new Link(stall, requests, passing))) {
                passing++;
            }
            assertThat(passing).isGreaterThan(2);
        }
        assertThat(breaches).isEmpty();
    }

    private ThrowingCallable prepare(String method) {
        time = new VirtualTime(1);
        source = new Site(time, "old");
        target = new Site(time, "new");
        fillSource();
        if (method.startsWith("cancel")) {
            isKilled(() -> move(when(report -> !target.data().isEmpty(), TwoSites::kill)));
        } else {
            target.put(KEY, "former");
        }
        return switch (method) {
            case "backup" -> this::backUp;
            case "restore" -> this::restore;
            case "move" -> this::move;
            case "cancelMove" -> this::cancelMove;
            case "cancelRestore" -> target.backups()::cancelRestore;
            default -> throw new AssertionError("add a case for Backups." + method);
        };
    }

    /** Returns whether the call has come as far as the stall. */
    private boolean abandon(String method, Link link) throws IOException {
        ThrowingCallable call = prepare(method);
        List<Object> before = state();
        source.interceptor = link;
        target.interceptor = link;

        Throwable failure = catchThrowable(call);
        Thread.interrupted();
        int commits = link.commits;
        time.advance(Duration.ofSeconds(2));

        assertThat(failure != null)
                .as("%s fails at a stall: %s", method, failure)
                .isEqualTo(link.hasStalled);
        if (link.commits > commits || !link.unsent.stream().allMatch(CompletableFuture::isCancelled)) {
            breaches.add(method + " leaves a commit after " + link.stall);
        }
        if (failure instanceof QuorateException known
                && known.outcome() == QuorateException.Outcome.DID_NOT_HAPPEN
                && !state().equals(before)) {
            breaches.add(method + " denies its changes after " + link.stall);
        }
        assertThat(source.sessionsOfCommands() + target.sessionsOfCommands()).isZero();
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
        return link.hasStalled;
    }

    private List<Object> state() throws IOException {
        return List.of(
                source.data(),
                source.generation(),
                target.data(),
                target.generation(),
                Bytes.of(Files.readAllBytes(file())));
    }

    /** Lets some requests of the counted kinds pass, and stalls at the next one. */
    private static final class Link implements AlteredBackend.Interceptor {
        private static final Set<String> REQUESTS = Set.of("get", "list", "snapshot", "commit");

        final Stall stall;
        final List<CompletableFuture<?>> unsent = new ArrayList<>();
        boolean hasStalled;
        int commits;

        private final Set<String> counted;
        private int passing;

        Link(Stall stall, Set<String> counted, int passing) {
            this.stall = stall;
            this.counted = counted;
            this.passing = passing;
        }

        @Override
        public Object answer(Object session, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
            commits += method.equals("commit") ? 1 : 0;
            boolean begins = counted.contains(method) && passing-- == 0;
            if (!begins && !(hasStalled && stall != Stall.INTERRUPT && REQUESTS.contains(method))) {
                return call.get();
            }
            hasStalled = true;
            CompletableFuture<?> held = new CompletableFuture<>();
            if (stall == Stall.REPLIES) {
                requireNonNull(call.get());
            } else if (method.equals("commit")) {
                unsent.add(held);
            }
            if (stall == Stall.INTERRUPT) {
                Thread.currentThread().interrupt();
            }
            return held;
        }
    }
}
