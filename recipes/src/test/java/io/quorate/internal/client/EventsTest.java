package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.QuorateListener;
import io.quorate.QuorateListener.EventsDropped;
import io.quorate.SessionId;
import io.quorate.lease.LockEvent;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Events reach a listener that is slow or throws, and whose executor refuses tasks. */
final class EventsTest {

    private final List<String> reported = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();

    /** Records the session or the lock of each event, and the number of dropped ones. */
    private final QuorateListener listener = event -> {
        if (event instanceof SessionEvent.Changed changed) {
            reported.add(String.valueOf(changed.session().value()));
        } else if (event instanceof LockEvent.NotAcquired missed) {
            reported.add(missed.family());
        } else {
            reported.add("dropped " + ((EventsDropped) event).count());
        }
    };

    private static void tell(Events events, long number) {
        events.emit(new SessionEvent.Changed(new SessionId(number), SessionState.CONNECTED));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove(0).run();
        }
    }

    @Test
    void eventsArriveInOrderAndOneAtATime() {
        Events events = Events.to(listener, tasks::add);
        for (int i = 0; i < 3; i++) {
            tell(events, i);
        }
        assertThat(tasks).as("more would be reported at the same time").hasSize(1);

        runTasks();
        tell(events, 3);
        runTasks();

        assertThat(reported).containsExactly("0", "1", "2", "3");
    }

    @Test
    void eventOfTheListenerComesAfterWaitingOnes() {
        List<Events> own = new ArrayList<>();
        Events events = Events.to(
                event -> {
                    listener.onEvent(event);
                    if (event instanceof SessionEvent.Changed changed
                            && changed.session().value() == 0) {
                        tell(own.get(0), 9);
                    }
                },
                tasks::add);
        own.add(events);

        tell(events, 0);
        tell(events, 1);
        runTasks();

        assertThat(reported).containsExactly("0", "1", "9");
    }

    @Test
    void listenerThatThrowsReceivesTheNextEvent() {
        Events events = Events.to(
                event -> {
                    listener.onEvent(event);
                    throw new IllegalStateException("a user's listener fails");
                },
                Runnable::run);

        tell(events, 0);
        tell(events, 1);

        assertThat(reported).containsExactly("0", "1");
    }

    @Test
    void eventsThatASlowListenerCannotTakeAreCounted() {
        Events events = Events.to(listener, tasks::add);
        for (int i = 0; i < Events.MAX_WAITING + 5; i++) {
            events.emit(new LockEvent.NotAcquired("lock-" + i, Duration.ZERO));
        }
        // There is still room for a rare event: metrics that miss one show a wrong state for long.
        tell(events, 7);

        runTasks();

        assertThat(reported)
                .hasSize(Events.MAX_WAITING + 2)
                .startsWith("dropped 5", "lock-0", "lock-1")
                .endsWith("7");
        tell(events, 8);
        runTasks();
        assertThat(reported).endsWith("7", "8");
    }

    @Test
    void refusedEventsArriveWithTheNextOne() {
        List<Boolean> refuses = new ArrayList<>(List.of(true));
        Events events = Events.to(listener, task -> {
            if (refuses.get(0)) {
                throw new RejectedExecutionException("a user's executor refuses");
            }
            task.run();
        });
        tell(events, 0);
        refuses.set(0, false);

        tell(events, 1);

        assertThat(reported).containsExactly("0", "1");
    }

    @Test
    void eventsWithoutAListenerAreIgnored() {
        assertThat(Events.NONE.isObserved()).isFalse();
        tell(Events.NONE, 1);

        assertThat(reported).isEmpty();
        assertThat(Events.to(listener, Runnable::run).isObserved()).isTrue();
    }
}
