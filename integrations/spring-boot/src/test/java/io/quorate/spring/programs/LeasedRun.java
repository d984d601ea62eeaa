package io.quorate.spring.programs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.lease.Lease;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spring.TransactionFence;
import io.quorate.spring.internal.fence.NextHolder;
import io.quorate.spring.programs.Program.End;
import io.quorate.spring.programs.Program.Work;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs one program under its lease, with its fault, while a second client watches.
 *
 * <p>That client looks after each step whether the holder's ticket is gone. At the first such look, it passes the fence
 * and reads the rows, as the next holder would. If the program commits a change after that, an update is lost, or a
 * stale commit has succeeded.
 */
final class LeasedRun implements Script.Surroundings, TransactionExecutionListener {

    private final Program program;
    private final Instance instance;
    private final Quorate rival;
    private final int row;
    private final AtomicBoolean hasInjectedFault = new AtomicBoolean();

    private volatile @Nullable Key ticket;
    private volatile @Nullable Lease lease;
    private volatile @Nullable List<CompletableFuture<Integer>> readByNextHolder;
    private volatile boolean hasWorked;

    LeasedRun(Program program, Instance instance, Quorate rival, int row) {
        this.program = program;
        this.instance = instance;
        this.rival = rival;
        this.row = row;
    }

    /** Returns how the program has ended. */
    String run() {
        instance.observer = this;
        try {
            return new Script(program, instance, row, this).run();
        } finally {
            instance.observer = new TransactionExecutionListener() {};
        }
    }

    List<Integer> amounts() {
        return List.of(instance.first.amount(row), instance.second.amount(row));
    }

    List<Integer> readByNextHolder() {
        return readByNextHolder == null
                ? amounts()
                : readByNextHolder.stream().map(CompletableFuture::join).toList();
    }

    /** Fails if a lock is still taken, or if the thread's next transactions do not work as on a new thread. */
    void assertNothingStaysBehind() throws InterruptedException {
        assertThat(ticket).as("the ticket, so the code has run").isNotNull();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        if (program.form().isLock()) {
            Conditions.await(this::isTicketGone);
        }
        TransactionTemplate transaction = new TransactionTemplate(instance.jdbc);
        transaction.executeWithoutResult(status -> instance.first.insert(-row));
        if (program.end() != End.SHUTDOWN) {
            String name = "second" + row;
            transaction.executeWithoutResult(status ->
                    LeaseForm.RUN.around(instance.application, name, (key, held) -> instance.first.increment(-row)));
            assertThat(rival.lock(name).view().all()).as("the second lock").isEmpty();
            assertThat(instance.first.amount(-row)).isOne();
        }
    }

    @Override
    public void exclusively(Runnable code) {
        try {
            program.form().around(instance.application, "lease" + row, (key, held) -> {
                ticket = key;
                lease = held;
                code.run();
            });
        } finally {
            look();
        }
    }

    @Override
    public void beforeWork() {
        hasWorked = true;
        if (needsExplicitFence()) {
            instance.application.getBean(TransactionFence.class).protect(requireNonNull(lease));
        }
    }

    /** The guide asks for this call if a transaction begins under a lease from {@code acquire}. */
    private boolean needsExplicitFence() {
        return program.form().belongsToNoThread()
                && !program.joins()
                && program.work() != Work.NOT_SUPPORTED
                && program.work() != Work.READ_ONLY;
    }

    @Override
    public void afterStatements() {
        Quorate holder = instance.quorate();
        if (program.end() == End.LOSS_BEFORE_COMMIT && !hasInjectedFault.getAndSet(true)) {
            Session session = requireNonNull(holder.context().openSession());
            Conditions.elsewhere(() -> instance.application
                    .getBean(Backend.class)
                    .endSession(session.id())
                    .thenApply(ended -> true)
                    .get());
            Conditions.await(() -> !holder.context().session().get().equals(session));
            look();
        } else if (program.end() == End.SHUTDOWN && !hasInjectedFault.getAndSet(true)) {
            var unused = Conditions.start(holder::closeAsync);
            Conditions.await(() -> isClosing(holder));
        }
    }

    private static boolean isClosing(Quorate client) {
        try {
            client.context().ensureNotClosing();
            return false;
        } catch (SessionClosedException e) {
            return true;
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (program.end() == End.LOSS_DURING_COMMIT
                && hasWorked
                && transaction.isNewTransaction()
                && !hasInjectedFault.getAndSet(true)) {
            Conditions.elsewhere(() -> isTicketGone()
                    ? true
                    : rival.commit(
                            Commit.builder().delete(requireNonNull(ticket)).build()));
        }
        look();
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        look();
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        look();
    }

    private void look() {
        if (ticket != null && readByNextHolder == null && Conditions.elsewhere(this::isTicketGone)) {
            readByNextHolder = List.of(readAsNextHolder(instance.first), readAsNextHolder(instance.second));
        }
    }

    /** Returns once the next holder has read the row, or waits for a commit that the program has begun. */
    private CompletableFuture<Integer> readAsNextHolder(Database database) {
        CompletableFuture<Integer> amount = Conditions.start(() -> {
            NextHolder.pass(database.pool, rival, requireNonNull(ticket));
            return database.amount(row);
        });
        Conditions.await(() -> amount.isDone() || database.hasWaiter());
        return amount;
    }

    private boolean isTicketGone() throws InterruptedException {
        return rival.get(requireNonNull(ticket)).isEmpty();
    }
}
