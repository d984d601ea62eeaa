package io.quorate.postgres;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.job.Schedule;
import io.quorate.leader.LeaderElection;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.support.RealTime;
import io.quorate.value.IdGenerator;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lets clients use the main recipes at a low rate, and records each broken promise. */
final class CrashWorkload implements AutoCloseable {

    /** The recipes that grant leases. */
    enum Recipe {
        LOCK,
        SEMAPHORE,
        ELECTION,
        JOB,
        TRANSFER
    }

    /** Runs the work of each lease, and may cause faults around it. */
    interface Interceptor {
        void run(String client, Recipe recipe, Lease lease, Runnable work);
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private static final int PERMITS = 2;

    private final Interceptor interceptor;
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, AtomicInteger> successes = new ConcurrentHashMap<>();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Map<Recipe, Set<Lease>> running = new HashMap<>();
    private final Map<String, Long> highest = new HashMap<>();
    private final AtomicLong confirmedValue = new AtomicLong();
    private final AtomicLong confirmedTransfer = new AtomicLong();
    private volatile boolean isClosed;

    CrashWorkload(DataSource database, Interceptor interceptor) throws SQLException {
        this.interceptor = interceptor;
        try (Connection connection = database.getConnection()) {
            ServerTest.execute(
                    connection,
                    "create table accounts as select id, 0::bigint as balance, 0::bigint as transfer"
                            + " from generate_series(0, 2) id");
        }
    }

    /** Starts all recipes on a client, whose transfers use the given data source. */
    void add(String name, Quorate client, DataSource database) {
        repeat(name + " lock", () -> {
            try (LockLease lease = client.lock("lock").acquire()) {
                hold(name, Recipe.LOCK, lease, () -> pause(20));
            }
        });
        repeat(name + " semaphore", () -> {
            try (LockLease lease = client.semaphore("semaphore", PERMITS).acquire()) {
                hold(name, Recipe.SEMAPHORE, lease, () -> pause(100));
            }
        });
        Transfers transfers = new Transfers(name, PostgresFence.of(client), database);
        repeat(name + " transfer", () -> {
            try (LockLease lease = client.lock("accounts").acquire()) {
                hold(name, Recipe.TRANSFER, lease, () -> transfers.move(lease));
            }
        });
        IdGenerator ids = client.idGenerator("ids");
        repeat(name + " values", () -> {
            long before = confirmedValue.get();
            confirm("value", before, client.atomicLong("value").addAndGet(1), confirmedValue);
            drawBlock(name, ids);
        });
        compete(name, client);
    }

    private void compete(String name, Quorate client) {
        AtomicInteger terms = counter(name + " election");
        LeaderElection.builder("election")
                .requeue(LeaderElection.Requeue.ALWAYS)
                .retryDelay(Duration.ofMillis(50), Duration.ofMillis(200))
                .task(term -> {
                    hold(name, Recipe.ELECTION, term, () -> pause(150));
                    terms.incrementAndGet();
                })
                .build(client)
                .start();
        AtomicInteger runs = counter("job");
        client.startJob("job", Schedule.every(Duration.ofSeconds(1)), run -> {
            requireNew("the run of " + run.dueAt());
            hold(name, Recipe.JOB, run, () -> pause(20));
            runs.incrementAndGet();
        });
    }

    private void repeat(String name, Step step) {
        AtomicInteger count = counter(name);
        Thread thread = new Thread(
                () -> {
                    while (!isClosed) {
                        try {
                            step.run();
                            count.incrementAndGet();
                            pause(500);
                        } catch (QuorateException | InterruptedException e) {
                            pause(100);
                        }
                    }
                },
                name);
        thread.setUncaughtExceptionHandler((failed, e) -> violations.add(name + " has failed: " + e));
        threads.add(thread);
        thread.start();
    }

    private AtomicInteger counter(String name) {
        return successes.computeIfAbsent(name, key -> new AtomicInteger());
    }

    private static void pause(int maxMillis) {
        RealTime.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextInt(maxMillis)), "paces the workload");
    }

    private void hold(String client, Recipe recipe, Lease lease, Runnable work) {
        enter(client, recipe, lease);
        try {
            interceptor.run(client, recipe, lease, work);
        } finally {
            leave(recipe, lease);
        }
    }

    /** A task whose lease has ended does not count, because no library can stop a thread in time. */
    private synchronized void enter(String client, Recipe recipe, Lease lease) {
        Set<Lease> tasks = running.computeIfAbsent(recipe, key -> new HashSet<>());
        tasks.add(lease);
        List<Long> held = tasks.stream().filter(Lease::isHeld).map(Lease::token).toList();
        if (held.size() > (recipe == Recipe.SEMAPHORE ? PERMITS : 1)) {
            violations.add(recipe + " has the holders " + held);
        }
        if (lease.isHeld()) {
            requireNew("the token " + lease.token() + " of " + recipe);
            // The holders of a semaphore start in any order.
            requireRise("the token of " + recipe + (recipe == Recipe.SEMAPHORE ? " at " + client : ""), lease.token());
        }
    }

    private synchronized void leave(Recipe recipe, Lease lease) {
        running.getOrDefault(recipe, new HashSet<>()).remove(lease);
    }

    private synchronized void requireRise(String series, long next) {
        Long last = highest.put(series, next);
        if (last != null && next <= last) {
            violations.add(series + " went from " + last + " to " + next);
        }
    }

    private void requireNew(String event) {
        if (!seen.add(event)) {
            violations.add(event + " occurred twice");
        }
    }

    /** Checks the result of an increment against the highest result that was confirmed before it began. */
    private void confirm(String counter, long before, long result, AtomicLong confirmed) {
        requireNew(counter + " " + result);
        if (result <= before) {
            violations.add(counter + " " + before + " was confirmed, but a later one is " + result);
        }
        confirmed.accumulateAndGet(result, Math::max);
    }

    private void drawBlock(String client, IdGenerator ids) throws InterruptedException {
        for (int i = 0; i < IdGenerator.BLOCK_SIZE; i++) {
            long id = ids.next();
            requireRise("the id of " + client, id);
            if (id % IdGenerator.BLOCK_SIZE == 1) {
                requireNew("the id " + id);
            }
        }
    }

    /** Reads the accounts and writes them back without row locks, so only the fence keeps a former holder out. */
    private final class Transfers {
        private final PostgresFence fence;
        private final DataSource database;
        private final AtomicInteger commits;
        private @Nullable Connection connection;

        Transfers(String client, PostgresFence fence, DataSource database) {
            this.fence = fence;
            this.database = database;
            this.commits = counter(client + " fenced commit");
        }

        void move(Lease lease) {
            try {
                if (connection == null || !connection.isValid(5)) {
                    connection = database.getConnection();
                    connection.setAutoCommit(false);
                }
                try {
                    commit(connection, lease);
                } finally {
                    connection.rollback();
                }
            } catch (SQLException | QuorateException e) {
                // The server has crashed, or the fence has refused the transfer.
                pause(20);
            }
        }

        private void commit(Connection transaction, Lease lease) throws SQLException {
            long before = confirmedTransfer.get();
            fence.protect(transaction, lease);
            try (Statement statement = transaction.createStatement();
                    ResultSet row = statement.executeQuery(
                            "select array_agg(balance order by id), max(transfer) + 1 from accounts")) {
                row.next();
                Long[] balances = (Long[]) row.getArray(1).getArray();
                long number = row.getLong(2);
                if (balances[0] + balances[1] + balances[2] != 0) {
                    violations.add("the balances do not add up: " + List.of(balances));
                }
                pause(20);
                int from = ThreadLocalRandom.current().nextInt(3);
                int to = (from + 1) % 3;
                statement.execute("update accounts set transfer = " + number + ", balance = case id when " + from
                        + " then " + (balances[from] - number) + " else " + (balances[to] + number)
                        + " end where id in (" + from + ", " + to + ")");
                transaction.commit();
                confirm("transfer", before, number, confirmedTransfer);
                commits.incrementAndGet();
            }
        }
    }

    /** Returns how often each worker has succeeded. */
    Map<String, Integer> successes() {
        return successes.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().get()));
    }

    /** Returns the workers that have not succeeded since an earlier result of {@link #successes}. */
    List<String> stalledSince(Map<String, Integer> earlier) {
        return earlier.keySet().stream()
                .filter(name -> counter(name).get() == earlier.getOrDefault(name, 0))
                .toList();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
        ServerTest.eventually(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}
