package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.lock.testing.LockProgram.Action;
import io.quorate.lock.testing.LockProgram.Body;
import io.quorate.lock.testing.LockProgram.Step;
import io.quorate.lock.testing.LockProgram.Target;
import io.quorate.support.Seeds;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A differential test of nested locks. Three threads on two clients run a generated program, one step at a time. Three
 * more threads run it on the fair locks of the JDK. After each step, both sides must have the same results and the same
 * number of waiters.
 *
 * <p>The only intended difference is in {@link JdkLocks}: Quorate refuses an upgrade at once.
 */
@Tag("real-time")
public abstract class NestedLockContract extends RecipeContract {

    private static final int PROGRAMS = 48;
    private static final int STEPS = 60;

    @Test
    void generatedProgramsBehaveAsOnTheLocksOfTheJdk() {
        assumeRealTime();
        Quorate one = open("one");
        Quorate other = open("other");
        List<String> results = new ArrayList<>();

        Seeds.stream(PROGRAMS).forEach(seed -> results.addAll(compare(seed, List.of(one, one, other))));

        assertThat(results).contains("returned", "threw", "busy", "refused", "downgraded", "unlocked");
    }

    /** Runs one program on both sides, and returns the results. */
    private List<String> compare(long seed, List<Quorate> clients) {
        SplittableRandom random = new SplittableRandom(seed);
        JdkLocks jdk = new JdkLocks();
        List<Pair> pairs = clients.stream()
                .map(client -> new Pair(new LockProgram(jdk), new LockProgram(new QuorateLocks(client, seed))))
                .toList();
        QuorateLocks observer = new QuorateLocks(clients.get(0), seed);
        List<String> steps = new ArrayList<>();
        pairs.stream().flatMap(Pair::programs).forEach(LockProgram::start);
        try {
            // The program ends early if all its threads are in a deadlock.
            while (steps.size() < STEPS && pairs.stream().anyMatch(Pair::isIdle)) {
                List<Pair> idle = pairs.stream().filter(Pair::isIdle).toList();
                Pair next = idle.get(random.nextInt(idle.size()));
                steps.add(pairs.indexOf(next) + ": " + next.step(random));
                eventually(() -> agree(pairs, jdk, observer), "both sides agree");
            }
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + ", steps " + steps + ", results " + pairs, e);
        } finally {
            pairs.stream().flatMap(Pair::programs).forEach(LockProgram::close);
        }
        eventually(() -> pairs.stream().flatMap(Pair::programs).allMatch(LockProgram::hasEnded), "the programs end");
        return pairs.stream().flatMap(pair -> pair.subject.results().stream()).toList();
    }

    private boolean agree(List<Pair> pairs, JdkLocks jdk, QuorateLocks observer) {
        long blocked = pairs.stream().filter(pair -> !pair.isIdle()).count();
        return jdk.waiters() == blocked
                && (blocked == 0 || waiters(observer) == blocked)
                && pairs.stream().allMatch(pair -> pair.control.results().equals(pair.subject.results()))
                && blocked == pairs.stream().filter(pair -> !pair.isIdle()).count();
    }

    private int waiters(QuorateLocks observer) {
        return observer.queues().map(Contended::viewAsync).toList().stream()
                .mapToInt(view -> await(view).waiters().size())
                .sum();
    }

    /** The same thread on both sides. It generates the steps that the state of the control allows. */
    private static final class Pair {

        final LockProgram control;
        final LockProgram subject;
        private final List<Step> steps = new ArrayList<>();
        private final Deque<Target> blocks = new ArrayDeque<>();
        private final List<Target> locked = new ArrayList<>();

        Pair(LockProgram control, LockProgram subject) {
            this.control = control;
            this.subject = subject;
        }

        Stream<LockProgram> programs() {
            return Stream.of(control, subject);
        }

        boolean isIdle() {
            return control.results().size() == steps.size();
        }

        Step step(SplittableRandom random) {
            if (!steps.isEmpty()) {
                follow(steps.get(steps.size() - 1).target(), control.results().get(steps.size() - 1));
            }
            Step step;
            do {
                step = new Step(any(Action.values(), random), any(Target.values(), random));
            } while (!isPossible(step));
            steps.add(step);
            control.add(step);
            subject.add(step);
            return step;
        }

        private static <T> T any(T[] values, SplittableRandom random) {
            return values[random.nextInt(values.length)];
        }

        private void follow(Target target, String result) {
            switch (result) {
                case "entered" -> blocks.push(target);
                case "returned", "threw" -> blocks.pop();
                case "locked" -> locked.add(target);
                case "unlocked" -> locked.remove(target);
                case "downgraded" -> {
                    blocks.pop();
                    blocks.push(Target.READ);
                }
                default -> {}
            }
        }

        private boolean isPossible(Step step) {
            return switch (step.action()) {
                // The JDK cannot wait for two locks as one.
                case ENTER -> step.target() != Target.BOTH;
                case TRY_ENTER -> true;
                case RETURN, THROW -> !blocks.isEmpty();
                case DOWNGRADE -> blocks.peek() == Target.WRITE;
                case LOCK, TRY_LOCK -> step.target() == Target.A || step.target() == Target.B;
                case UNLOCK -> locked.contains(step.target());
            };
        }

        @Override
        public String toString() {
            return "JDK " + control.results() + " / Quorate " + subject.results();
        }
    }

    /** Creates a new object for each call, because only the name and the client decide about re-entry. */
    private record QuorateLocks(Quorate client, long seed) implements LockProgram.Locks {

        @Override
        public boolean run(Target target, boolean waits, Body body) throws InterruptedException {
            try {
                lock(target).run(waits ? Duration.ofDays(1) : Duration.ZERO, lease -> runUnder(lease, body));
                return true;
            } catch (TimeoutExceededException e) {
                return false;
            }
        }

        private static void runUnder(LockLease lease, Body body) throws InterruptedException {
            List<LockLease> downgraded = new ArrayList<>();
            try {
                body.run(() -> downgraded.add(((WriteLease) lease).downgrade()));
            } finally {
                downgraded.forEach(LockLease::close);
            }
        }

        private Acquirable<?> lock(Target target) {
            return switch (target) {
                case A, B -> client.lock(name(target));
                case BOTH -> client.multiLock(List.of(name(Target.A), name(Target.B)));
                case READ -> client.readWriteLock(name(Target.WRITE)).readLock();
                case WRITE -> client.readWriteLock(name(Target.WRITE)).writeLock();
            };
        }

        @Override
        public Lock javaLock(Target target) {
            return client.lock(name(target)).asJavaLock();
        }

        Stream<Contended> queues() {
            return Stream.of(
                    client.lock(name(Target.A)), client.lock(name(Target.B)), client.readWriteLock(name(Target.WRITE)));
        }

        private String name(Target target) {
            return seed + "/" + target;
        }
    }
}
