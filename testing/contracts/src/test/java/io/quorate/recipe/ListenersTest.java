package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests the order of callbacks if the executor is slow. */
final class ListenersTest {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> calls = new ArrayList<>();

    @Test
    void callbackRegisteredBeforeTheOthersRunComesBeforeThoseOfTheNextSignal() {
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

    private void runAll() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
