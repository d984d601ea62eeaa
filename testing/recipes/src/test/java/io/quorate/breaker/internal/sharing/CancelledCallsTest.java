package io.quorate.breaker.internal.sharing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A breaker cannot tell a planned cancellation from a timeout, so both count unless the options ignore them. Only a
 * result that its caller cancels at once does not count.
 */
final class CancelledCallsTest extends BreakerModel {

    private static final CallCounts ONE_FAILURE = new CallCounts(1, 1, 0);
    private static final int SOCKET_TIMEOUT_MILLIS = 30_000;

    static Stream<Named<Consumer<CircuitBreaker>>> cancellations() {
        Stream<Named<Consumer<CircuitBreaker>>> thrown = Stream.of(
                        new InterruptedException(),
                        new ClosedByInterruptException(),
                        new CancellationException(),
                        new CompletionException(new CancellationException()),
                        new IllegalStateException(new IOException(new InterruptedException())))
                .flatMap(CancelledCallsTest::waysToFail);
        return Stream.concat(thrown, Stream.of(way("interrupted socket", breaker -> {
            Thread.currentThread().interrupt();
            breaker.acquirePermission().onError(new SocketException("Closed by interrupt"));
            assertThat(Thread.interrupted()).isTrue();
        })));
    }

    static Stream<Named<Consumer<CircuitBreaker>>> timeouts() {
        return Stream.concat(
                Stream.of(new SocketTimeoutException(), new IOException("timeout", new CancellationException()))
                        .flatMap(CancelledCallsTest::waysToFail),
                Stream.of(
                        way(
                                "orTimeout",
                                it -> endResult(it, result -> result.completeExceptionally(new TimeoutException()))),
                        way("completeOnTimeout", it -> endResult(it, result -> result.complete("a fallback")))));
    }

    private static Stream<Named<Consumer<CircuitBreaker>>> waysToFail(Exception failure) {
        return Stream.of(
                way(
                        "call: " + failure,
                        breaker -> assertThat(catchThrowable(() -> breaker.call(() -> {
                                    throw failure;
                                })))
                                .isSameAs(failure)),
                way("future of execute: " + failure, breaker -> breaker.call(() -> failedFuture(failure))),
                way("callAsync: " + failure, breaker -> breaker.callAsync(() -> failedFuture(failure))),
                way(
                        "onError: " + failure,
                        breaker -> breaker.acquirePermission().onError(failure)));
    }

    private static Named<Consumer<CircuitBreaker>> way(String name, Consumer<CircuitBreaker> call) {
        return Named.of(name, call);
    }

    private static void endResult(CircuitBreaker breaker, Consumer<CompletableFuture<String>> end) {
        CompletableFuture<String> call = new CompletableFuture<>();
        end.accept(breaker.callAsync(() -> call));
        assertThat(call).isCancelled();
    }

    @ParameterizedTest
    @MethodSource("cancellations")
    void cancellationCountsOnceAsAFailure(Consumer<CircuitBreaker> call) {
        CircuitBreaker breaker = breaker();

        call.accept(breaker);

        assertThat(breaker.view().window()).isEqualTo(ONE_FAILURE);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0.009, 0", "0.010, 1"})
    void cancelledResultCountsUnlessItComesAtOnce(double seconds, int failures) {
        CircuitBreaker breaker = breaker();

        endResult(breaker, result -> cancelAfter(seconds, result));

        assertThat(breaker.view().window()).isEqualTo(new CallCounts(failures, failures, 0));
    }

    private void cancelAfter(double seconds, CompletableFuture<?> result) {
        pass(seconds);
        result.cancel(false);
    }

    @Test
    void ignoredCancellationLeavesTheTrialToTheNextCall() {
        CircuitBreaker breaker = breaker();
        breaker.reconfigure(CircuitBreakerOptions.builder()
                .permittedNumberOfCallsInHalfOpenState(1)
                .ignoreException(CancellationException.class::isInstance)
                .build());
        breaker.transitionTo(State.HALF_OPEN);

        endResult(breaker, result -> cancelAfter(1, result));

        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);
        assertThat(breaker.tryAcquirePermission()).isPresent();
    }

    @ParameterizedTest
    @MethodSource("timeouts")
    void timeoutCountsOnceAsAFailure(Consumer<CircuitBreaker> call) {
        CircuitBreaker breaker = breaker();

        call.accept(breaker);

        assertThat(breaker.view().window()).isEqualTo(ONE_FAILURE);
    }

    @Test
    void cancellingTheResultClosesTheHttpConnection() throws IOException {
        CircuitBreaker breaker = breaker();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
            HttpClient http =
                    HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort()))
                    .build();
            CompletableFuture<?> result =
                    breaker.callAsync(() -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding()));
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
                BufferedReader lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
                assertThat(lines.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .contains("GET / HTTP/1.1");

                cancelAfter(1, result);

                assertThat(lines.read()).as("the end of the stream").isEqualTo(-1);
            }
        }
        assertThat(breaker.view().window()).isEqualTo(ONE_FAILURE);
    }
}
