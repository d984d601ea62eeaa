package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.spi.BackendView;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client that opens sessions in a loop does not fill the heap, also while there is no leader. */
class SessionLimitTest {

    private long now;

    private EmbeddedBackend backend(ClosableEventLoop.Factory eventLoops) {
        FrontEnd frontEnd = new FrontEnd(
                List::of,
                () -> {},
                new Timers(() -> now, due -> {}),
                eventLoops,
                new Random(1),
                Duration.ofSeconds(1),
                new HeapBudget(1L << 30));
        return new EmbeddedBackend(
                frontEnd,
                "test",
                () -> new BackendView("test", false, List.of()),
                () -> CompletableFuture.completedFuture(null),
                client -> {});
    }

    @Test
    void sessionsThatAreBeingOpenedAreLimited() {
        EmbeddedBackend backend = backend(new SteppedEventLoops(() -> now, () -> {}, () -> {}));
        List<CompletableFuture<Session>> openings = new ArrayList<>();
        for (int i = 0; i < AdmissionControl.MAX_SESSIONS; i++) {
            openings.add(backend.open(SessionOptions.builder("many").build()));
        }
        assertThat(openings).noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(() ->
                        backend.open(SessionOptions.builder("too-many").build()).join())
                .hasCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void sessionsForWhichNoThreadCouldStartDoNotCount() {
        EmbeddedBackend backend = backend(name -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        for (int i = 0; i <= AdmissionControl.MAX_SESSIONS; i++) {
            assertThatThrownBy(() -> backend.open(SessionOptions.builder("many").build()))
                    .isInstanceOf(OutOfMemoryError.class);
        }
    }
}
