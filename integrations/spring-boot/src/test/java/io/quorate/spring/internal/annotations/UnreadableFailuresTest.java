package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.LIMIT;
import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobSnapshot;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** An annotated method fails with an exception whose text cannot be read. The call fails, and its lease ends. */
final class UnreadableFailuresTest {

    @SuppressWarnings("serial")
    private static final class BrokenMessage extends RuntimeException {
        @Override
        public String getMessage() {
            throw new UnsupportedOperationException();
        }
    }

    @SuppressWarnings({"serial", "OverrideThrowableToString"}) // This is the fault.
    private static final class BrokenToString extends RuntimeException {
        @Override
        public String toString() {
            throw new UnsupportedOperationException();
        }
    }

    static class Calls {
        @Locked("a")
        void locked(Supplier<CompletableFuture<Void>> work) {
            var unused = work.get();
        }

        @Locked("a")
        CompletableFuture<Void> lockedFuture(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }

        @Locked(value = "a", waitTime = "0s")
        Mono<Void> lockedMono(Supplier<CompletableFuture<Void>> work) {
            return Mono.fromFuture(work.get());
        }

        @LeaderOnly("a")
        void leader(Supplier<CompletableFuture<Void>> work) {
            var unused = work.get();
        }

        @LeaderOnly("a")
        @Locked("a")
        CompletableFuture<Void> nested(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }

        @LeaderOnly("a")
        Mono<Void> leaderMono(Supplier<CompletableFuture<Void>> work) {
            return Mono.fromFuture(work.get());
        }

        @Locked(value = "busy", waitTime = "0s", fallback = "fallback")
        CompletableFuture<Void> busy(Supplier<CompletableFuture<Void>> work) {
            return CompletableFuture.completedFuture(null);
        }

        CompletableFuture<Void> fallback(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }
    }

    record Jobs(RuntimeException failure) {
        @ClusterScheduled(name = "blocking", cron = "@yearly", zone = "UTC")
        @SuppressWarnings("DoNotCallSuggester") // The job calls it.
        void blocking() {
            throw failure;
        }

        @ClusterScheduled(name = "future", cron = "@yearly", zone = "UTC")
        CompletableFuture<Void> future() {
            return CompletableFuture.failedFuture(failure);
        }

        @ClusterScheduled(name = "mono", cron = "@yearly", zone = "UTC")
        Mono<Void> mono() {
            return Mono.error(failure);
        }
    }

    private static List<RuntimeException> failures() {
        return List.of(new BrokenMessage(), new BrokenToString());
    }

    static Stream<Method> guarded() {
        return Stream.of(Calls.class.getDeclaredMethods())
                .filter(MethodRules::isGuarded)
                .sorted(Comparator.comparing(Method::getName));
    }

    @ParameterizedTest
    @MethodSource("guarded")
    void callFailsAndFreesItsLease(Method method) throws Exception {
        try (BareApplication application = new BareApplication(Calls.class).started()) {
            Calls calls = application.getBean(Calls.class);
            assertThat(application.quorate().lock("busy").tryAcquire()).isPresent();
            for (RuntimeException failure : failures()) {
                assertReports(
                        call(calls, method, () -> {
                            throw failure;
                        }),
                        failure);
                if (method.getReturnType() != void.class) {
                    CompletableFuture<Void> work = new CompletableFuture<>();
                    CompletableFuture<?> call = call(calls, method, () -> work);
                    eventually(() -> work.getNumberOfDependents() > 0);
                    work.completeExceptionally(failure);
                    assertReports(call, failure);
                }
            }
            application.quorate().lock("a").acquire(LIMIT).close();
            assertThat(application.getBean(AnnotatedMethods.class).leaderOnly().values())
                    .allMatch(work -> work.drain().isDone());
        }
    }

    private static CompletableFuture<?> call(Calls calls, Method method, Supplier<CompletableFuture<Void>> work)
            throws IllegalAccessException {
        try {
            Object result = method.invoke(calls, work);
            return result instanceof Mono<?> mono ? mono.toFuture() : (CompletableFuture<?>) result;
        } catch (InvocationTargetException e) {
            return CompletableFuture.failedFuture(e.getTargetException());
        }
    }

    private static void assertReports(CompletableFuture<?> call, Throwable failure) {
        assertThat(call.handle((value, thrown) -> failure.equals(thrown) ? failure.getClass() : thrown))
                .succeedsWithin(LIMIT)
                .asString()
                .contains(failure.getClass().getName());
    }

    @Test
    void runOfAJobFails() throws InterruptedException {
        for (RuntimeException failure : failures()) {
            try (BareApplication application = new BareApplication()) {
                application.registerBean(Jobs.class, () -> new Jobs(failure));
                application.refresh();
                for (String job : List.of("blocking", "future", "mono")) {
                    JobSnapshot.Run run = application.run(job);
                    assertThat(run.outcome()).isEqualTo(JobSnapshot.Outcome.FAILED);
                    assertThat(run.reason()).as(job).contains(failure.getClass().getName());
                }
            }
        }
    }
}
