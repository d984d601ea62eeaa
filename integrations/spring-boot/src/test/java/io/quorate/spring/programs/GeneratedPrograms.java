package io.quorate.spring.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.LockBusyException;
import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.spring.programs.Program.End;
import io.quorate.support.Full;
import io.quorate.support.ThreadKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs each {@link Program}, and checks four promises: no update is lost, no stale commit succeeds, no wait is endless,
 * and no lock or record stays behind. Without a fault, a program also ends as it does with a {@link ReentrantLock}.
 *
 * <p>A subclass runs the programs of one kind of thread, because both kinds come close to the time limit of one JVM.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GeneratedPrograms {

    private final ThreadKind threads;
    private final Supplier<Backend> backends;
    private final AutoCloseable servers;
    private final Database first;
    private final Database second;
    private final Backend rivalsBackend;
    private final Quorate rival;
    private final Instance withoutQuorate;
    private final Instance shared;
    private final Map<List<?>, String> controls = new HashMap<>();
    private int rows;

    /** The URLs lead to two databases. The test closes the servers at its end. */
    GeneratedPrograms(
            ThreadKind threads, Supplier<Backend> backends, String firstUrl, String secondUrl, AutoCloseable servers)
            throws InterruptedException {
        this.threads = threads;
        this.backends = backends;
        this.servers = servers;
        first = new Database(firstUrl);
        second = new Database(secondUrl);
        rivalsBackend = backends.get();
        rival = Quorate.open(rivalsBackend);
        withoutQuorate = new Instance(first, second);
        shared = start(LeaseForm.RUN, 0);
    }

    @AfterAll
    void stop() throws Exception {
        shared.close();
        rival.close();
        rivalsBackend.close();
        first.close();
        second.close();
        servers.close();
    }

    // The intended differences. The guide to fencing has the same list.

    private boolean isProtected(Program program, int database) {
        // No transaction keeps a read lock, a semaphore or a lock of Spring Integration.
        boolean endsBeforeTheCommit = !program.form().isKeptByTransactions() && program.joins();
        // The application's TransactionFence serves only the first database.
        boolean lacksItsFence = database == 1 && program.form().belongsToNoThread() && !program.joins();
        // The commit under a read lock takes no advisory lock. Only the backend's own database checks it again.
        boolean canCommitLate = program.form().name().startsWith("READ")
                && program.end() == End.LOSS_DURING_COMMIT
                && !(database == 0 && first.isPostgres());
        return !endsBeforeTheCommit && !lacksItsFence && !canCommitLate;
    }

    /** Above {@code READ COMMITTED}, a transaction that has used a table cannot take a lock. */
    private boolean isRefused(Program program) {
        return !first.isPostgres()
                && program.form().isKeptByTransactions()
                && program.form().isLock()
                && program.end() == End.CAUGHT_SQL_ERROR
                && program.work() == Program.Work.REQUIRES_NEW
                && (program.place() == Program.Place.INSIDE || program.place() == Program.Place.BEFORE_COMMIT);
    }

    /** A closing client lets a task on a virtual thread finish, because an interrupt would close its connection. */
    private static boolean finishesBeforeTheInterrupt(Program program) {
        return program.end() == End.SHUTDOWN
                && program.thread() == ThreadKind.VIRTUAL
                && program.form().isInterruptedByClose()
                && program.place() == Program.Place.AROUND;
    }

    @Test
    void eachPairOfValuesKeepsThePromises() {
        assertKeepThePromises(Program.eachPair(1));
    }

    /** These need three or more values to meet, and each has failed once. */
    @Test
    void knownHardProgramsKeepThePromises() {
        List<String> hard = List.of(
                "(LOCKED|RUN|ACQUIRE) AFTER_COMMIT JDBC REQUIRED .* PLATFORM",
                "(LOCKED|RUN) INSIDE BROKER_INSIDE REQUIRED .* PLATFORM",
                "(LOCKED|RUN) INSIDE (JDBC|TWO_DATABASES) REQUIRED TIMEOUT_IN_CALLBACK PLATFORM",
                "(LOCKED|RUN) AROUND TWO_DATABASES REQUIRED LOSS_BEFORE_COMMIT .*",
                "(RUN|ACQUIRE) (AROUND|INSIDE) (JDBC|JPA) REQUIRES_NEW CAUGHT_SQL_ERROR PLATFORM",
                "(LOCKED|RUN) AROUND (JDBC|JPA) REQUIRED SHUTDOWN VIRTUAL");
        assertKeepThePromises(Program.all().stream()
                .filter(each -> hard.stream().anyMatch(each.toString()::matches))
                .toList());
    }

    /** One test runs one end of a form, because a form that starts an application for each program takes minutes. */
    @Full
    @ParameterizedTest
    @MethodSource("formsAndEnds")
    void eachCombinationKeepsThePromises(LeaseForm form, End end) {
        assertKeepThePromises(Program.all().stream()
                .filter(each -> each.form() == form && each.end() == end)
                .toList());
    }

    static Stream<Arguments> formsAndEnds() {
        return Stream.of(LeaseForm.values())
                .flatMap(form -> Stream.of(End.values()).map(end -> Arguments.of(form, end)));
    }

    /** All programs run at once, because each that throws waits for the session timeout plus 5 seconds. */
    void assertThatEachWaitEnds() {
        Stream.of(ThreadKind.values())
                .map(kind -> Conditions.start(Executors.callable(() -> assertThatEachWaitEnds(kind))))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void assertThatEachWaitEnds(ThreadKind kind) {
        try (Instance instance = new Instance(first, second)
                .started(
                        backends.get(),
                        application -> withThreads(application, kind).with("quorate.session-timeout", "4s"))) {
            Map<LeaseForm, CompletableFuture<Throwable>> failures = new EnumMap<>(LeaseForm.class);
            Stream.of(LeaseForm.values())
                    .filter(LeaseForm::isLock)
                    .forEach(form -> failures.put(
                            form,
                            Conditions.start(kind, () -> catchThrowable(() -> waitForOtherThread(instance, form)))));
            CompletableFuture<Boolean> behindBatch = waiterBehindABatch(instance, kind);

            failures.forEach((form, failure) -> {
                var ending = assertThat(failure).as(form + " " + kind).succeedsWithin(Conditions.LIMIT);
                if (form.isKeptByTransactions()) {
                    ending.asString().contains(LockBusyException.class.getName(), "NOT_SUPPORTED");
                } else {
                    ending.isNull();
                }
            });
            assertThat(behindBatch).as("a waiter behind SQL, " + kind).succeedsWithin(Conditions.LIMIT);
        }
    }

    /** A parallel stream waits as a ForkJoinTask does, and the caller of an {@code @Async} method as a future does. */
    private static void waitForOtherThread(Instance instance, LeaseForm form) {
        LeaseForm endless = form == LeaseForm.LOCKED || form.name().startsWith("TRY") ? LeaseForm.RUN : form;
        ThreadKind kind = ThreadKind.current();
        String name = form + "-" + kind;
        Runnable other = () -> endless.around(instance.application, name, (ticket, lease) -> {});
        new TransactionTemplate(form.belongsToNoThread() ? instance.jpa : instance.jdbc)
                .executeWithoutResult(status -> {
                    form.around(instance.application, name, (ticket, lease) -> {});
                    if (!form.name().endsWith("RUN")) {
                        CompletableFuture<Object> call = Conditions.start(kind, Executors.callable(other));
                        // Some callers poll.
                        while (form.belongsToNoThread() && !call.isDone()) {
                            var unused = catchThrowable(() -> call.get(5, TimeUnit.SECONDS));
                        }
                        call.join();
                    } else {
                        ForkJoinPool pool = new ForkJoinPool(1);
                        CountDownLatch hasBegun = new CountDownLatch(1);
                        ForkJoinTask<?> task = pool.submit(() -> {
                            hasBegun.countDown();
                            other.run();
                        });
                        pool.shutdown();
                        Conditions.await(() -> hasBegun.getCount() == 0);
                        task.join();
                    }
                });
    }

    private CompletableFuture<Boolean> waiterBehindABatch(Instance instance, ThreadKind kind) {
        CompletableFuture<Boolean> isKept = new CompletableFuture<>();
        var batch = Conditions.start(
                kind,
                () -> new TransactionTemplate(instance.jdbc).execute(status -> {
                    LeaseForm.RUN.around(instance.application, "batch-" + kind, (ticket, lease) -> {});
                    isKept.complete(true);
                    first.jdbc.execute("select pg_sleep(12)");
                    return true;
                }));
        isKept.join();
        return Conditions.start(
                        kind, () -> instance.quorate().lock("batch-" + kind).call(lease -> true))
                .thenCombine(batch, Boolean::logicalAnd);
    }

    private void assertKeepThePromises(List<Program> candidates) {
        List<Program> programs =
                candidates.stream().filter(each -> each.thread() == threads).toList();
        assertThat(programs).isNotEmpty();
        List<String> failures = new ArrayList<>();
        for (Program program : programs) {
            int row = newRow();
            boolean needsOwn = program.form() == LeaseForm.LEADER_ONLY
                    || program.form() == LeaseForm.CLUSTER_SCHEDULED
                    || program.end() == End.SHUTDOWN;
            Instance instance = needsOwn ? start(program.form(), row) : shared;
            try {
                // A new thread, so that a fault of one program does not fail the next one.
                Conditions.start(program.thread(), () -> check(program, instance, row))
                        .get(2 * Conditions.LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException | InterruptedException e) {
                failures.add(program + ": " + e.toString().replaceAll("\\s+", " "));
            } finally {
                if (needsOwn) {
                    instance.close();
                }
            }
        }
        assertThat(failures)
                .withFailMessage(
                        "%d of %d programs fail:%n%s", failures.size(), programs.size(), String.join("\n", failures))
                .isEmpty();
    }

    private static BareApplication withThreads(BareApplication application, ThreadKind kind) {
        return application.with("spring.threads.virtual.enabled", String.valueOf(kind == ThreadKind.VIRTUAL));
    }

    private Instance start(LeaseForm form, int row) {
        Instance started = new Instance(first, second).started(backends.get(), application -> {
            withThreads(application, threads);
            if (form == LeaseForm.LEADER_ONLY) {
                application.registerBean(LeaseForm.LeaderBean.class);
            } else if (form == LeaseForm.CLUSTER_SCHEDULED) {
                application.with("job", "lease" + row).registerBean(LeaseForm.JobBean.class);
            }
        });
        Conditions.await(() ->
                form != LeaseForm.LEADER_ONLY || started.application.current().leads("leader"));
        return started;
    }

    private int newRow() {
        first.insert(++rows);
        second.insert(rows);
        return rows;
    }

    private boolean check(Program program, Instance instance, int row) throws InterruptedException {
        LeasedRun run = new LeasedRun(program, instance, rival, row);
        String ending = run.run();
        // After an interrupt has closed a virtual thread's socket, the server may still commit. The next holder waits
        // for that, so only then are the amounts final.
        List<Integer> readByNextHolder = run.readByNextHolder();
        List<Integer> amounts = run.amounts();
        if (isRefused(program)) {
            assertThat(ending + amounts).isEqualTo("ConcurrencyFailureException[0, 0]");
            return true;
        }
        for (int database = 0; database < 2; database++) {
            if (isProtected(program, database)) {
                assertThat(amounts.get(database))
                        .as("the amount in database %d, against the one that the next holder has read", database + 1)
                        .isEqualTo(readByNextHolder.get(database));
            }
        }
        if (!program.end().isFault() || finishesBeforeTheInterrupt(program)) {
            assertThat(ending + amounts)
                    .as("the result, against a ReentrantLock")
                    .isEqualTo(control(program));
        }
        run.assertNothingStaysBehind();
        return true;
    }

    private String control(Program program) {
        return controls.computeIfAbsent(
                List.of(program.place(), program.managers(), program.work(), program.end()), same -> {
                    int row = newRow();
                    ReentrantLock lock = new ReentrantLock();
                    String ending = new Script(program, withoutQuorate, row, code -> {
                                lock.lock();
                                try {
                                    code.run();
                                } finally {
                                    lock.unlock();
                                }
                            })
                            .run();
                    return ending + List.of(first.amount(row), second.amount(row));
                });
    }
}
