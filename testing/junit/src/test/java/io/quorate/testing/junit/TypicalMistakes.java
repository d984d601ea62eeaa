package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.FencingGate;
import io.quorate.lease.LockLease;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.BeforeEach;

/** Small applications, each with one mistake or its correction. No test says where the mistake is. */
@QuorateTest
abstract class TypicalMistakes {

    static final class Mistaken extends TypicalMistakes {
        Mistaken() {
            super(false);
        }
    }

    static final class Corrected extends TypicalMistakes {
        Corrected() {
            super(true);
        }
    }

    private interface Application {
        void run(Quorate client, String name) throws Exception;
    }

    /** A system outside of Quorate. */
    interface Outside {
        void send(Runnable effect);
    }

    private static final Key A = Key.of("/a");
    private static final Key B = Key.of("/b");

    private final boolean correct;
    private final List<Long> effects = new CopyOnWriteArrayList<>();
    private Quorate ana;
    private Quorate ben;

    TypicalMistakes(boolean correct) {
        this.correct = correct;
    }

    @BeforeEach
    void open(Quorate ana, Quorate ben) throws InterruptedException {
        this.ana = ana;
        this.ben = ben;
        ana.commit(Commit.builder().create(A, number(0)).create(B, number(0)).build());
    }

    private void runTwice(Sweep sweep, Application application) {
        sweep.add("ana", ana, () -> application.run(ana, "ana"));
        sweep.add("ben", ben, () -> application.run(ben, "ben"));
        sweep.run();
    }

    private static Bytes number(long value) {
        return Bytes.utf8(Long.toString(value));
    }

    private static long read(Quorate client, Key key) throws InterruptedException {
        return Long.parseLong(
                client.get(key).orElseThrow().optionalValue().orElseThrow().utf8());
    }

    private static Commit.Builder guarded(LockLease lease) {
        return Commit.builder().guard(lease.guard());
    }

    private static Outside outside(Quorate client) {
        return Sweep.marked(client, Outside.class, Runnable::run);
    }

    @EveryFault
    void unguardedLeader(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            try (LeaderLatch latch = client.leaderLatch("numbers")) {
                latch.start();
                Leadership term = latch.await();
                long next = read(client, A) + 1;
                Commit.Builder commit = correct ? Commit.builder().guard(term.guard()) : Commit.builder();
                client.commit(commit.update(A, number(next)).build());
                effects.add(next);
            }
        });

        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    @EveryFault
    void lockOfTheWrongName(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock(correct ? "numbers" : name).acquire()) {
                long next = read(client, A) + 1;
                client.commit(guarded(lease).update(A, number(next)).build());
                effects.add(next);
            }
        });

        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    @EveryFault
    void checkInsteadOfAGuard(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("numbers").acquire()) {
                long next = read(client, A) + 1;
                lease.ensureHeld();
                client.commitAsync((correct ? guarded(lease) : Commit.builder())
                                .update(A, number(next))
                                .build())
                        .get();
                effects.add(next);
            }
        });

        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    @EveryFault
    void unfencedSqlWrite(Sweep sweep) throws SQLException {
        JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:invoices", "", "");
        try (Connection keeper = database.getConnection()) {
            update(keeper, "CREATE TABLE invoices AS SELECT 0 AS latest, 0 AS token");
            runTwice(sweep, (client, name) -> {
                DataSource source = Sweep.marked(client, DataSource.class, database);
                try (LockLease lease = client.lock("invoices").acquire();
                        Connection sql = source.getConnection();
                        PreparedStatement query = sql.prepareStatement("SELECT latest + 1 FROM invoices")) {
                    String fence = correct ? " WHERE token <= " + lease.token() : "";
                    update(sql, "UPDATE invoices SET token = " + lease.token() + fence);
                    ResultSet next = query.executeQuery();
                    if (next.next() && update(sql, "UPDATE invoices SET latest = " + next.getLong(1) + fence) == 1) {
                        effects.add(next.getLong(1));
                    }
                }
            });
        } finally {
            database.dispose();
        }
        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    private static int update(Connection sql, String statement) throws SQLException {
        try (PreparedStatement prepared = sql.prepareStatement(statement)) {
            return prepared.executeUpdate();
        }
    }

    @EveryFault
    void unguardedCommit(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("numbers").acquire()) {
                long next = read(client, A) + 1;
                client.commit((correct ? guarded(lease) : Commit.builder())
                        .update(A, number(next))
                        .build());
                effects.add(next);
            }
        });
        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    @EveryFault
    void paymentRepeatedAfterAnUnknownOutcome(Sweep sweep) throws InterruptedException {
        runTwice(sweep, (client, name) -> {
            try {
                pay(client, B.child(name));
            } catch (OutcomeUnknownException e) {
                if (!correct || client.get(B.child(name)).isEmpty()) {
                    pay(client, B.child(name + "-again"));
                }
            }
        });
        assertThat(read(ana, A)).isBetween(10L, 20L);
    }

    private static void pay(Quorate client, Key receipt) throws InterruptedException {
        try (LockLease lease = client.lock("account").acquire()) {
            Bytes paid = number(read(client, A) + 10);
            client.commit(guarded(lease).update(A, paid).create(receipt, paid).build());
        }
    }

    @EveryFault
    void leaderIgnoresItsInterrupt(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            CountDownLatch done = new CountDownLatch(1);
            try (LeaderElection election = LeaderElection.builder("mailer")
                    .requeue(LeaderElection.Requeue.NEVER)
                    .task(term -> {
                        try {
                            for (int mail = 0; mail < 3 && !(correct && term.shouldStop()); mail++) {
                                outside(client).send(() -> effects.add(term.token()));
                            }
                        } finally {
                            done.countDown();
                        }
                    })
                    .build(client)) {
                election.start();
                done.await();
            }
        });
        // The mail that was under way may be late, but no further one.
        long newest = effects.stream().max(Long::compare).orElseThrow();
        assertThat(effects.subList(effects.indexOf(newest), effects.size()))
                .filteredOn(token -> token < newest)
                .hasSizeLessThan(2);
    }

    @EveryFault
    void checkOfTheLeaseInsteadOfAFence(Sweep sweep) {
        FencingGate gate = FencingGate.create();
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("file").acquire()) {
                Runnable write = () -> effects.add(lease.token());
                lease.ensureHeld();
                outside(client).send(correct ? () -> gate.run(lease.token(), write) : write);
            }
        });
        assertThat(effects).isNotEmpty().isSorted();
    }

    @EveryFault
    void mailSentBeforeItIsRecorded(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("mail").acquire()) {
                if (read(client, A) == 0) {
                    Commit sent = guarded(lease).update(A, number(1)).build();
                    if (correct) {
                        client.commit(sent);
                        effects.add(1L);
                    } else {
                        effects.add(1L);
                        client.commit(sent);
                    }
                }
            }
        });
        assertThat(effects).hasSizeLessThan(2);
    }

    @EveryFault
    void transferInTwoCommits(Sweep sweep) throws InterruptedException {
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("accounts").acquire()) {
                Commit.Builder transfer = guarded(lease).update(A, number(read(client, A) - 5));
                if (!correct) {
                    client.commit(transfer.build());
                    transfer = guarded(lease);
                }
                client.commit(transfer.update(B, number(read(client, B) + 5)).build());
            }
        });
        assertThat(read(ana, B)).isPositive().isEqualTo(-read(ana, A));
    }

    @EveryFault
    void unknownOutcomeTakenForAFailure(Sweep sweep) throws InterruptedException {
        runTwice(sweep, (client, name) -> {
            try {
                client.commit(Commit.builder().create(B.child(name), number(1)).build());
            } catch (OutcomeUnknownException e) {
                if (!correct || client.get(B.child(name)).isEmpty()) {
                    return;
                }
            }
            effects.add(1L);
        });
        assertThat(effects).as("confirmations").hasSize((int)
                (ana.get(B.child("ana")).stream().count()
                        + ana.get(B.child("ben")).stream().count()));
    }

    @EveryFault
    void readBeforeTheLock(Sweep sweep) {
        runTwice(sweep, (client, name) -> {
            long cached = read(client, A);
            try (LockLease lease = client.lock("numbers").acquire()) {
                long next = (correct ? read(client, A) : cached) + 1;
                client.commit(guarded(lease).update(A, number(next)).build());
                effects.add(next);
            }
        });
        assertThat(effects).isNotEmpty().doesNotHaveDuplicates();
    }

    @EveryFault
    void claimThatEndsWithItsSession(Sweep sweep) throws InterruptedException {
        Key claim = B.child("claim");
        runTwice(sweep, (client, name) -> {
            try (LockLease lease = client.lock("voucher").acquire()) {
                if (client.get(claim).isEmpty()) {
                    Commit.Builder commit = guarded(lease);
                    client.commit((correct ? commit.create(claim, null) : commit.createOwned(claim, null)).build());
                    effects.add(1L);
                }
            }
        });
        if (ana.get(claim).isPresent()) {
            ana.commit(Commit.builder().delete(claim).build());
        }
        assertThat(effects).hasSizeLessThan(2);
    }

    @EveryFault
    void unknownOutcomeThatTheRivalOverwrites(Sweep sweep) throws InterruptedException {
        AtomicLong announced = new AtomicLong();
        runTwice(sweep, (client, name) -> {
            long price = name.equals("ana") ? 1 : 2;
            synchronized (announced) {
                try {
                    client.commit(Commit.builder().update(A, number(price)).build());
                    announced.set(price);
                } catch (OutcomeUnknownException e) {
                    if (correct) {
                        announced.set(read(client, A));
                    }
                }
            }
        });
        assertThat(announced).hasValue(read(ana, A));
    }

    @EveryFault
    void unknownOutcomeTakenForASuccess(Sweep sweep) throws InterruptedException {
        runTwice(sweep, (client, name) -> {
            boolean isKnown = client.atomicLong(name)
                    .addAndGetAsync(1)
                    .handle((sum, failure) -> failure == null)
                    .get();
            if (!isKnown && correct && client.atomicLong(name).get() == 0) {
                client.atomicLong(name).addAndGet(1);
            }
        });
        assertThat(ana.atomicLong("ana").get() + ana.atomicLong("ben").get()).isEqualTo(2);
    }

    @EveryFault
    void onlyTheLeaderWorksWithoutAFence(Sweep sweep) {
        FencingGate gate = FencingGate.create();
        try (LeaderLatch ofAna = ana.leaderLatch("mail");
                LeaderLatch ofBen = ben.leaderLatch("mail")) {
            ofAna.start();
            ofBen.start();
            runTwice(
                    sweep,
                    (client, name) -> (name.equals("ana") ? ofAna : ofBen)
                            .leadership()
                            .ifPresent(term -> {
                                Runnable write = () -> effects.add(term.token());
                                outside(client).send(correct ? () -> gate.run(term.token(), write) : write);
                            }));
        }
        assertThat(effects).isSorted();
    }

    @EveryFault
    void jobWritesWithoutItsGuard(Sweep sweep) throws InterruptedException {
        runTwice(sweep, (client, name) -> {
            CountDownLatch done = new CountDownLatch(1);
            ScheduledJob job = client.startJob("report", Schedule.every(Duration.ofSeconds(1)), run -> {
                try {
                    Commit.Builder commit = correct ? Commit.builder().guard(run.guard()) : Commit.builder();
                    client.commit(commit.update(A, number(run.token())).build());
                    effects.add(run.token());
                } finally {
                    done.countDown();
                }
            });
            try (job) {
                done.await();
            }
        });
        assertThat(read(ana, A))
                .isGreaterThanOrEqualTo(effects.stream().max(Long::compare).orElseThrow());
    }

    record Range(long min, long max) {}

    @EveryFault
    void configurationReadTwice(Sweep sweep) throws InterruptedException {
        ben.configPublisher("range")
                .publish(ConfigUpdate.create().set("min", "5").set("max", "6"));
        try (ConfigWatcher<Range> range = ana.watchConfig("range", Range.class)) {
            sweep.add("ana", ana, () -> {
                Range first = range.current().value();
                Sweep.mark(ana, "request");
                effects.add((correct ? first : range.current().value()).max() - first.min());
            });
            sweep.add(
                    "ben",
                    ben,
                    () -> ben.configPublisher("range")
                            .publish(ConfigUpdate.create().set("min", "1").set("max", "2")));
            sweep.run();
        }
        assertThat(effects).containsExactly(1L);
    }

    @EveryFault
    void fallbackHidesFailuresFromTheBreaker(Sweep sweep) {
        CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(1)
                .waitDurationInOpenState(Duration.ofHours(1))
                .build();
        List<CircuitBreaker> failed = new CopyOnWriteArrayList<>();
        runTwice(sweep, (client, name) -> {
            CircuitBreaker breaker = CircuitBreaker.of(client, "bank", options);
            breaker.run(() -> {
                try {
                    outside(client).send(() -> {});
                } catch (RuntimeException e) {
                    failed.add(breaker);
                    if (correct) {
                        throw e;
                    }
                }
            });
        });
        assertThat(failed).allMatch(breaker -> breaker.state() == CircuitBreaker.State.OPEN);
    }
}
