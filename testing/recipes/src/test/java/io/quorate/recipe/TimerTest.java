package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimerTest extends ModelClients {

    private final List<String> calls = new ArrayList<>();

    @Test
    void taskRunsOnceAfterItsDelay() {
        new Timer(open("a").context(), Runnable::run).set(MINUTE, () -> calls.add("run"));

        time().advance(MINUTE.minusMillis(1));
        assertThat(calls).isEmpty();
        time().advance(MINUTE.multipliedBy(3));
        assertThat(calls).containsExactly("run");
    }

    @Test
    void negativeDelayCountsAsZero() {
        new Timer(open("a").context(), Runnable::run).set(MINUTE.negated(), () -> calls.add("run"));

        time().advance(Duration.ZERO);

        assertThat(calls).containsExactly("run");
    }

    @Test
    void replacedOrCancelledTaskNeverReachesTheExecutor() {
        Timer timer = new Timer(open("a").context(), task -> calls.add("submitted"));

        timer.set(MINUTE, () -> {});
        timer.set(MINUTE, () -> {});
        timer.cancel();
        time().advance(MINUTE);

        assertThat(calls).isEmpty();
    }

    @Test
    void taskIsReplacedWhileItWaitsForTheExecutor() {
        List<Runnable> waiting = new ArrayList<>();
        Timer timer = new Timer(open("a").context(), waiting::add);
        timer.set(MINUTE, () -> calls.add("old"));
        time().advance(MINUTE);

        timer.set(MINUTE, () -> calls.add("new"));
        time().advance(MINUTE);
        waiting.forEach(Runnable::run);

        assertThat(calls).containsExactly("new");
    }

    @Test
    void timerOfASessionEndsWithIt() {
        Session session = session(open("a"));
        Timer timer = new Timer(session, Runnable::run);
        timer.set(MINUTE, () -> calls.add("in time"));
        time().advance(MINUTE);
        timer.set(MINUTE, () -> calls.add("cancelled"));
        timer.cancel();
        time().advance(MINUTE);

        await(session.closeAsync());
        settle();
        timer.set(MINUTE, () -> calls.add("too late"));
        time().advance(MINUTE);
        timer.cancel();

        assertThat(calls).containsExactly("in time");
    }
}
