package io.quorate.testing.spring;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.JobSnapshot;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Generation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Resets the backend between tests that share an application context. The test's thread calls {@link #capture} before
 * each test and {@link #restore} after it, while the application keeps running. If the state cannot be restored, the
 * next test gets a new context, which is slower but always correct. Not thread-safe.
 *
 * <p>A <i>ticket</i> is the entry of one holder or waiter in the queue of a recipe, such as a lock or an election.
 */
final class InitialState {

    private static final Logger log = EscapingLogger.of(InitialState.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Ends a wait of {@link #restore} after about one second, and that of {@link #capture} after about five. */
    private static final int MAX_POLLS = 100;

    /** The recipes that join again if their ticket is deleted. Only closing them removes them. */
    private static final List<Key> PARTICIPANTS = List.of(
            RecipeRoots.LEADERS, RecipeRoots.GROUPS, ServiceRegistration.ROOT, RecipeRoots.JOB_QUEUES, ShardOwner.ROOT);

    /** The recipes whose holders do not join again, so deleting a ticket releases what a test still holds. */
    private static final List<Key> HELD =
            List.of(RecipeRoots.LOCKS, RecipeRoots.READ_WRITE_LOCKS, RecipeRoots.SEMAPHORES, DistributedBarrier.ROOT);

    private static final String RESILIENCE4J = "io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry";

    private final BeanFactory beans;
    private final ObjectProvider<Quorate> client;
    private Check resetResilience4j = () -> true;
    private @Nullable Map<Key, Entry> initial;

    InitialState(BeanFactory beans) {
        this.beans = beans;
        this.client = beans.getBeanProvider(Quorate.class);
    }

    /**
     * Remembers the entries, unless an earlier call has. The application's recipes join their queues in the background,
     * so this first polls until two reads 50 ms apart count the same tickets. A ticket that it missed would later look
     * like a recipe that the test has left running.
     */
    void capture() throws InterruptedException {
        if (initial != null) {
            return;
        }
        try {
            Map<Key, Entry> before;
            Map<Key, Entry> now = read();
            int polls = 0;
            do {
                LockSupport.parkNanos(5 * POLL_NANOS);
                before = now;
                now = read();
            } while (!participants(now).equals(participants(before)) && ++polls < MAX_POLLS);
            if (ClassUtils.isPresent(RESILIENCE4J, InitialState.class.getClassLoader())) {
                resetResilience4j = new Resilience4jBreakers(beans)::reset;
            }
            initial = now;
        } catch (RuntimeException e) {
            // The test can still run. Without an initial state, restore() returns false.
            log.info("Cannot read the state of the quorum, so the next test gets a new context: {}", e.toString());
        }
    }

    /**
     * Restores the captured state. Returns false if only a new application context has that state.
     *
     * <p>Two orders matter. The waiters must be gone before {@link #restoreEntries} deletes tickets. The checks of the
     * breakers must follow it, because it deletes their overrides.
     */
    boolean restore() throws InterruptedException {
        Map<Key, Entry> wanted = initial;
        if (wanted == null) {
            return false;
        }
        try {
            // Deleting a published configuration would not help: a running watcher keeps its last values.
            Assert.state(configurations(read()).equals(configurations(wanted)), "a configuration has changed");
            // A waiter joins again if its ticket is deleted. The count cannot tell waiters from holders, so several
            // holders of one semaphore or read lock also lead to a new context.
            awaitUntil(
                    () -> tickets(read(), HELD).values().stream().allMatch(count -> count == 1), "a lock has waiters");
            resetBreakers();
            resetJobs();
            awaitUntil(() -> restoreEntries(wanted), "entries keep changing");
            Map<Key, Long> allowed = participants(wanted);
            awaitUntil(
                    () -> participants(read()).entrySet().stream()
                            .allMatch(queue -> queue.getValue() <= allowed.getOrDefault(queue.getKey(), 0L)),
                    "a recipe of the test still runs");
            awaitUntil(
                    () -> breakers().stream().map(CircuitBreaker::view).allMatch(InitialState::isFresh),
                    "a circuit breaker is still in use");
            awaitUntil(resetResilience4j, "a circuit breaker of Resilience4j is in a forced state");
            return true;
        } catch (RuntimeException e) {
            // A failed check or an unreachable backend must not fail the test that has just ended.
            log.info("The next test gets a new context: {}", e.getMessage());
            return false;
        }
    }

    /**
     * Closes the breakers and clears their counts. A breaker with an override ignores the transition, and closes when
     * {@link #restoreEntries} deletes the override.
     */
    private void resetBreakers() {
        breakers().stream()
                .filter(breaker -> !isFresh(breaker.view()))
                .forEach(breaker -> breaker.transitionTo(CircuitBreaker.State.CLOSED));
    }

    private List<CircuitBreaker> breakers() {
        return CircuitBreaker.allOf(client.getObject());
    }

    private static boolean isFresh(CircuitBreaker.View view) {
        return view.state() == CircuitBreaker.State.CLOSED
                && view.override().isEmpty()
                && view.window().calls() == 0;
    }

    /**
     * Deletes the entry of each job that is paused or has run. The job creates it again without a history. The entry
     * also records which due times have run, so writing the captured value back would repeat those runs.
     */
    private void resetJobs() throws InterruptedException {
        try (var jobs = client.getObject().admin().watchJobs()) {
            for (Map.Entry<String, JobSnapshot> job : jobs.await(TIMEOUT).entrySet()) {
                if (job.getValue().pause().isPresent() || !job.getValue().runs().isEmpty()) {
                    commit(Commit.builder().delete(RecipeKeys.of(RecipeRoots.JOBS, job.getKey())));
                }
            }
        }
    }

    /**
     * Makes one pass: deletes the data and the {@link #HELD} tickets that are new, children before their parents, and
     * writes captured values back. The application may write meanwhile, so the caller repeats the pass.
     *
     * <p>Returns true if the pass needed no write, and deleted only entries without a value.
     */
    private boolean restoreEntries(Map<Key, Entry> wanted) throws InterruptedException {
        NavigableMap<Key, Entry> now = read();
        boolean changed = false;
        for (Entry entry : now.descendingMap().values()) {
            boolean removable = entry.isSessionOwned() ? isBelow(entry, HELD) : isData(entry);
            if (removable && !wanted.containsKey(entry.key())) {
                boolean deleted = commit(Commit.builder().delete(entry.key()));
                changed |= deleted && entry.value() != null;
            }
        }
        for (Entry entry : wanted.values()) {
            Entry found = now.get(entry.key());
            Bytes value = entry.value();
            if (isData(entry) && value != null && (found == null || !Objects.equals(value, found.value()))) {
                commit(
                        found == null
                                ? Commit.builder().create(entry.key(), value)
                                : Commit.builder().update(entry.key(), value));
                changed = true;
            }
        }
        return !changed;
    }

    /** Returns false if the backend refuses the change. Other failures propagate. */
    private boolean commit(Commit.Builder change) throws InterruptedException {
        try {
            client.getObject().commit(change.build());
            return true;
        } catch (CommitFailedException e) {
            // The application has created or deleted the entry since the read, or the entry has a child that stays.
            return false;
        }
    }

    /**
     * Returns whether the reset may delete or overwrite an entry. It leaves out the entries of sessions and the queues
     * of participants, which running recipes own, and jobs and configurations, which {@link #restore} treats
     * separately. It also leaves out {@link Generation#KEY}, because a change of that entry ends every session.
     */
    private static boolean isData(Entry entry) {
        return !entry.key().isRoot()
                && !entry.isSessionOwned()
                && !isBelow(entry, PARTICIPANTS)
                && !isBelow(entry, List.of(RecipeRoots.JOBS, Generation.KEY))
                && !isConfiguration(entry);
    }

    /** Histories and other parts of configurations have roots of their own, with the same beginning. */
    private static boolean isConfiguration(Entry entry) {
        return entry.key().toString().startsWith(RecipeRoots.CONFIGS.toString());
    }

    private static boolean isBelow(Entry entry, List<Key> roots) {
        return roots.stream().anyMatch(entry.key()::startsWith);
    }

    private static List<Entry> configurations(Map<Key, Entry> entries) {
        return entries.values().stream()
                .filter(entry -> isConfiguration(entry) && !entry.isSessionOwned() && entry.value() != null)
                .toList();
    }

    private static Map<Key, Long> participants(Map<Key, Entry> entries) {
        return tickets(entries, PARTICIPANTS);
    }

    /** Counts the tickets in each queue below some roots. */
    private static Map<Key, Long> tickets(Map<Key, Entry> entries, List<Key> roots) {
        return entries.values().stream()
                .filter(entry -> entry.isSessionOwned() && isBelow(entry, roots))
                .collect(Collectors.groupingBy(entry -> entry.key().parent().orElseThrow(), Collectors.counting()));
    }

    private NavigableMap<Key, Entry> read() throws InterruptedException {
        RecipeContext context = client.getObject().context();
        NavigableMap<Key, Entry> entries = new TreeMap<>();
        context.await("reading all entries", () -> context.call(session -> session.snapshot(Key.ROOT)))
                .entries()
                .forEach(entry -> entries.put(entry.key(), entry));
        return entries;
    }

    private static void awaitUntil(Check check, String problem) throws InterruptedException {
        for (int polls = 0; !check.holds(); polls++) {
            Assert.state(polls < MAX_POLLS, problem);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private interface Check {
        boolean holds() throws InterruptedException;
    }
}
