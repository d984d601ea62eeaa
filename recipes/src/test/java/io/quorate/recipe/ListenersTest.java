package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Listeners on an executor that runs nothing until the test says so. */
final class ListenersTest {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> calls = new ArrayList<>();
    private final Listeners<String> listeners = new Listeners<>("a test", tasks::add);

    @Test
    void lateListenerRunsBeforeCallbacksOfLaterEvents() {
        Listeners<String> stop = new Listeners<>("term 1", tasks::add);
        // A callback learns of a term that is over by now, and asks for its end. The next term has begun, too.
        tasks.add(() -> stop.add(calls::add));
        stop.complete("term 1 is over");
        tasks.add(() -> calls.add("term 2 begins"));

        runAll();

        assertThat(calls).containsExactly("term 1 is over", "term 2 begins");
    }

    @Test
    void callbackRegisteredLaterRunsAsWell() {
        Listeners<String> stop = new Listeners<>("term 1", tasks::add);
        stop.complete("over");
        runAll();

        stop.add(calls::add);
        runAll();

        assertThat(calls).containsExactly("over");
    }

    @Test
    void onlyStateIsDeliveredOnce() {
        listeners.add(calls::add);

        listeners.complete("first");
        runAll();
        listeners.complete("second");
        listeners.add(state -> {});
        runAll();

        assertThat(calls).containsExactly("first");
        assertThat(listeners.state()).isEqualTo("first");
    }

    @Test
    void eventReachesOnlyTheListenersOfItsTime() {
        listeners.notify("unheard");
        assertThat(tasks).isEmpty();
        listeners.add(event -> calls.add("a: " + event));
        listeners.notify("one");
        listeners.add(event -> calls.add("b: " + event), "first");
        listeners.notify("two");
        assertThat(calls).isEmpty();

        runAll();

        assertThat(calls).containsExactly("a: one", "b: first", "a: two", "b: two");
    }

    @Test
    void slowListenerSkipsToTheLatestState() {
        listeners.add(calls::add);
        assertThat(tasks).isEmpty();

        List.of("one", "two").forEach(listeners::setState);
        assertThat(tasks).hasSize(1);
        runAll();
        listeners.setState("three");
        runAll();

        assertThat(calls).containsExactly("two", "three");
    }

    @Test
    void onlyANewListenerReceivesTheStateAgain() {
        listeners.setState("one");
        assertThat(tasks).isEmpty();
        listeners.add(state -> calls.add("a: " + state));
        runAll();

        listeners.add(state -> calls.add("b: " + state));
        runAll();

        assertThat(calls).containsExactly("a: one", "b: one");
    }

    @Test
    void closedSubscriptionDropsWaitingEvents() {
        Subscription subscription = listeners.add(calls::add, "first");
        listeners.notify("waiting");

        subscription.close();
        runAll();
        listeners.notify("later");

        assertThat(calls).isEmpty();
        assertThat(tasks).isEmpty();
    }

    @Test
    void listenerThatThrowsDoesNotStopTheOthers() {
        listeners.add(event -> {
            throw new AssertionError("thrown by the test");
        });
        listeners.add(calls::add);

        listeners.notify("one");
        runAll();

        assertThat(calls).containsExactly("one");
    }

    private void runAll() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Test
    void blockedListenerLosesOnlyTheOldestEvents() {
        listeners.add(calls::add, "0");
        for (int event = 1; event < 5_000; event++) {
            listeners.notify("" + event);
        }
        assertThat(tasks.size()).isEqualTo(4_096);

        runAll();
        listeners.notify("next");
        runAll();

        assertThat(calls).hasSize(4_097).startsWith("904", "905").endsWith("4999", "next");
    }
}
