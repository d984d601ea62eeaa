package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.TimeoutExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class AwaitTest {

    private final CompletableFuture<String> future = new CompletableFuture<>();

    @Test
    void timeoutCancelsTheOperationAndNamesItWithTheReason() {
        assertThatThrownBy(() -> Await.within(
                        Duration.ZERO,
                        future,
                        () -> new TimeoutExceededException("acquiring lock 'a'", Duration.ZERO, "others hold it")))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessage("acquiring lock 'a' did not succeed within 0 s: others hold it");
        assertThat(future).isCancelled();
    }

    /** Otherwise a program that looks again and again would fill its memory. */
    @Test
    void interruptCancelsTheOperation() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Await.forever(future)).isInstanceOf(InterruptedException.class);
        assertThat(future).isCancelled();
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void resultThatIsThereIsReturnedEvenIfInterrupted() throws InterruptedException {
        future.complete("granted");
        Thread.currentThread().interrupt();

        assertThat(Await.forever(future)).isEqualTo("granted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void failureComesOutAsItselfWithTheCallersStack() {
        BackendUnavailableException failure = new BackendUnavailableException(
                BackendUnavailableException.Reason.NO_QUORUM, "two of three members are down", null);
        future.completeExceptionally(failure);

        assertThatThrownBy(() -> Await.forever(future))
                .isSameAs(failure)
                .satisfies(thrown -> assertThat(thrown.getSuppressed())
                        .anySatisfy(caller -> assertThat(caller.getStackTrace())
                                .anyMatch(frame ->
                                        frame.getClassName().equals(getClass().getName()))));
    }

    @Test
    void limitBeyondAllClocksMeansForever() throws InterruptedException {
        future.complete("granted");

        assertThat(Await.within(Duration.ofSeconds(Long.MAX_VALUE), future, IllegalStateException::new))
                .isEqualTo("granted");
    }

    /** A lease that the wait drops would stay held. */
    @Test
    void resultAtTheMomentOfTheTimeoutIsReturned() throws InterruptedException {
        assertThat(Await.within(Duration.ZERO, racing(late -> late.complete("granted")), IllegalStateException::new))
                .isEqualTo("granted");
    }

    @Test
    void resultAtTheMomentOfAnInterruptIsReturned() throws InterruptedException {
        Thread.currentThread().interrupt();

        String result = Await.forever(racing(late -> late.complete("granted")));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isEqualTo("granted");
    }

    @Test
    void lateFailureReplacesATimeoutButNoInterrupt() {
        Error failure = new LinkageError("missing class");
        Consumer<CompletableFuture<String>> fail = late -> late.completeExceptionally(failure);
        assertThatThrownBy(() -> Await.within(Duration.ZERO, racing(fail), IllegalStateException::new))
                .isSameAs(failure);

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> Await.forever(racing(fail))).isInstanceOf(InterruptedException.class);
    }

    /** Returns a future that completes just before its caller cancels it. */
    private static CompletableFuture<String> racing(Consumer<CompletableFuture<String>> completion) {
        return new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                completion.accept(this);
                return super.cancel(mayInterruptIfRunning);
            }
        };
    }
}
