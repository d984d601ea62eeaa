package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.LIMIT;
import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.job.JobRun;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.recipe.TaskInterrupts;
import io.quorate.spi.Backend;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.TransactionFence;
import io.quorate.support.Gate;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A task that has to stop receives its interrupt, whatever it calls inside. Each cell is a batch that skips an order
 * after a {@code RuntimeException}, and it counts the orders whose work begins. All cells of one end run at the same
 * time, and one run reports all that fail.
 */
@Gate
final class InterruptTableTest {

    @RegisterExtension
    static final QuorateExtension QUORATE = QuorateExtension.inMemory(1).withoutLeakCheck();

    private static final int ORDERS = 10;

    /** The rows. Quorate never interrupts a blocking {@link Locked} method, so that is only a column. */
    enum Task {
        LEADER_ONLY,
        CLUSTER_SCHEDULED,
        LOCK_RUN
    }

    /** The columns. */
    enum Call {
        LOCK_RUN,
        JAVA_LOCK,
        LOCKED,
        TRANSACTIONAL,
        LOCKED_TRANSACTIONAL,
        FENCED_TRANSACTIONAL,
        TRANSACTION_TEMPLATE,
        SAME_LEADER_ONLY,
        OTHER_LEADER_ONLY
    }

    enum Wait {
        INTERRUPTIBLE,
        SOCKET
    }

    enum End {
        EXPIRY,
        OUTAGE,
        STEP_DOWN,
        CLOSE
    }

    interface Work {
        void run() throws InterruptedException;
    }

    interface Batch {
        void run(Lease lease) throws InterruptedException;
    }

    static class Methods {
        private final CompletableFuture<Batch> job = new CompletableFuture<>();

        public void setJob(Batch batch) {
            job.complete(batch);
        }

        @ClusterScheduled(name = "job", cron = "0 0 0 29 2 *", zone = "UTC", closeTimeout = "0s")
        public void job(JobRun run) throws InterruptedException {
            job.join().run(run);
        }

        @LeaderOnly("batch")
        public void leaderOnly(Work work) throws InterruptedException {
            work.run();
        }

        @LeaderOnly("other")
        public void otherLeaderOnly(Work work) throws InterruptedException {
            work.run();
        }

        @Locked("#{#p0}")
        public void locked(String name, Work work) throws InterruptedException {
            work.run();
        }

        @Transactional
        public void transactional(Work work) throws InterruptedException {
            work.run();
        }

        @Locked("#{#p0}")
        @Transactional
        public void lockedTransactional(String name, Work work) throws InterruptedException {
            work.run();
        }
    }

    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:");
    private final List<BareApplication> applications = new ArrayList<>();
    private final List<Cell> cells = new ArrayList<>();
    private final CountDownLatch testEnd = new CountDownLatch(1);

    @AfterEach
    void close() throws IOException {
        testEnd.countDown();
        for (Cell cell : cells) {
            cell.peer.close();
            cell.socket.close();
        }
        applications.forEach(BareApplication::close);
    }

    @ParameterizedTest
    @EnumSource
    void batchEndsAndItsCallerKeepsNoInterrupt(End end, EmbeddedEnsemble ensemble, Faults faults) throws Exception {
        startCells(end, ensemble);
        eventually(() -> cells.stream().allMatch(cell -> cell.isWaiting));

        switch (end) {
            case EXPIRY -> applications.forEach(application -> faults.expire(application.quorate()));
            case OUTAGE -> {
                applications.forEach(application -> faults.cut(application.quorate()));
                eventually(
                        () -> cells.stream().noneMatch(cell -> cell.lease.join().isHeld()));
                faults.heal();
            }
            case STEP_DOWN -> cells.forEach(cell -> ((Leadership) cell.lease.join()).stepDown());
            case CLOSE -> applications.forEach(application -> new Thread(application::close).start());
        }

        try {
            eventually(() -> cells.stream().filter(Cell::answerAndCheck).count() == cells.size());
        } catch (ConditionTimeoutException e) {
            // The assertion names the cells.
        }
        List<String> failures = cells.stream()
                .filter(cell -> !cell.verdict.getNow("").equals("ok"))
                .map(cell -> cell + ": " + cell.verdict.getNow("did not end within " + LIMIT))
                .toList();
        assertThat(failures).as("%d of %d cells", failures.size(), cells.size()).isEmpty();
    }

    /** Starts one application for each column and wait, because the name of a job is a constant. */
    private void startCells(End end, EmbeddedEnsemble ensemble) throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (Call call : Call.values()) {
                for (Wait wait : Wait.values()) {
                    BareApplication application = start(ensemble, end == End.OUTAGE ? "3s" : "30s");
                    for (Task task : Task.values()) {
                        if (task != Task.LOCK_RUN || end != End.STEP_DOWN) {
                            cells.add(new Cell(application, task, call, wait, end, server));
                        }
                    }
                }
            }
        }
        for (Cell cell : cells) {
            cell.start();
        }
    }

    private BareApplication start(EmbeddedEnsemble ensemble, String sessionTimeout) {
        BareApplication application = new BareApplication()
                .with("quorate.namespace", "/shop" + applications.size())
                .with("quorate.session-timeout", sessionTimeout)
                .with("quorate.leader-only-grace", "0s");
        applications.add(application);
        application.removeBeanDefinition("quorateBackend");
        application.registerBean(Backend.class, ensemble::backend);
        DataSourceTransactionManager manager = new DataSourceTransactionManager(database);
        application.registerBean(DataSourceTransactionManager.class, () -> manager);
        application.registerBean(
                TransactionFence.class, () -> TransactionFence.automatic(application.quorate(), database));
        ProxyFactory proxy = new ProxyFactory(new Methods());
        proxy.addAdvice(
                new TransactionInterceptor((TransactionManager) manager, new AnnotationTransactionAttributeSource()));
        application.registerBean(Methods.class, () -> (Methods) proxy.getProxy());
        return application.started();
    }

    private final class Cell {
        private final Task task;
        private final Call call;
        private final Wait wait;
        private final End end;
        private final Quorate quorate;
        private final Methods methods;
        private final TransactionFence fence;
        private final TransactionTemplate template;
        private final BareApplication application;
        private final Socket socket;
        private final Socket peer;
        private final CompletableFuture<Lease> lease = new CompletableFuture<>();
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();
        private final CompletableFuture<String> verdict = new CompletableFuture<>();
        private final AtomicInteger begun = new AtomicInteger();
        private volatile boolean isWaiting;

        Cell(BareApplication application, Task task, Call call, Wait wait, End end, ServerSocket server)
                throws IOException {
            this.task = task;
            this.call = call;
            this.wait = wait;
            this.end = end;
            this.application = application;
            quorate = application.quorate();
            methods = application.getBean(Methods.class);
            fence = application.getBean(TransactionFence.class);
            template = new TransactionTemplate(application.getBean(DataSourceTransactionManager.class));
            socket = new Socket(server.getInetAddress(), server.getLocalPort());
            peer = server.accept();
        }

        void start() throws InterruptedException {
            if (task == Task.CLUSTER_SCHEDULED) {
                // The caller is a thread of the client, which the table of the recipes checks.
                methods.setJob(run -> verdict.complete(outcomeOf(() -> batch(run))));
                quorate.job("job").runNow();
            } else {
                new Thread(this::callTask, toString()).start();
            }
        }

        private void callTask() {
            TaskInterrupts interrupts = TaskInterrupts.of(quorate.context());
            String result = outcomeOf(() -> {
                if (task == Task.LOCK_RUN) {
                    quorate.lock("batch").run(this::batch);
                } else {
                    methods.leaderOnly(() -> batch(application.current().leadership()));
                }
            });
            // As documented, the interrupt of a leader-only method or a closing client may stay. It must not come back.
            boolean callsLeaderOnly =
                    task == Task.LEADER_ONLY || call == Call.SAME_LEADER_ONLY || call == Call.OTHER_LEADER_ONLY;
            if (callsLeaderOnly || end == End.CLOSE) {
                Thread.interrupted();
            }
            interrupts.repeat();
            verdict.complete(Thread.interrupted() ? "left its caller interrupted" : result);
        }

        /** The batch ends only by an interrupt, which {@code run} may report as a loss. */
        private String outcomeOf(Work work) {
            try {
                work.run();
                return "returned";
            } catch (InterruptedException | OwnershipLostException e) {
                return begun.get() <= mostOrders() ? "ok" : "began " + begun + " orders";
            } catch (RuntimeException e) {
                return "threw " + e;
            }
        }

        /** Returns how many orders may begin, the first one included. */
        private int mostOrders() {
            if (call == Call.TRANSACTION_TEMPLATE) {
                // This order catches its InterruptedException, so the batch would not stop without Quorate either.
                return ORDERS;
            }
            // A socket does not notice the interrupt, and unlock() reports its own loss. The next order then gets it.
            // In an outage, the interrupt comes before the loss, so the lease can end just as Spring commits.
            return wait == Wait.SOCKET || call == Call.JAVA_LOCK || end == End.OUTAGE ? 2 : 1;
        }

        private void batch(Lease held) throws InterruptedException {
            lease.complete(held);
            thread.complete(Thread.currentThread());
            // This callback runs after the one that interrupts the task.
            CompletableFuture<Lease.LossCause> wasInterrupted = new CompletableFuture<>();
            held.onLost(wasInterrupted::complete);
            for (int order = 0; order < ORDERS; order++) {
                try {
                    inCall("orders/" + task, this::processOrder);
                } catch (RuntimeException e) {
                    // An application would log this, and continue.
                    if (end == End.EXPIRY) {
                        // An inner lock has its own callback, which may have reported the loss first.
                        wasInterrupted.join();
                    }
                }
            }
            testEnd.await();
        }

        /** Only the first order may wait on the socket. */
        private void processOrder() throws InterruptedException {
            isWaiting = true;
            if (begun.incrementAndGet() > 1 || wait == Wait.INTERRUPTIBLE) {
                testEnd.await();
                return;
            }
            try {
                socket.getInputStream().read();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void inCall(String name, Work work) throws InterruptedException {
            switch (call) {
                case LOCK_RUN -> quorate.lock(name).run(inner -> work.run());
                case JAVA_LOCK -> {
                    Lock lock = quorate.lock(name).asJavaLock();
                    lock.lock();
                    try {
                        work.run();
                    } finally {
                        lock.unlock();
                    }
                }
                case LOCKED -> methods.locked(name, work);
                case TRANSACTIONAL -> methods.transactional(work);
                case LOCKED_TRANSACTIONAL -> methods.lockedTransactional(name, work);
                case FENCED_TRANSACTIONAL ->
                    methods.transactional(() -> {
                        fence.protect(lease.join());
                        work.run();
                    });
                case TRANSACTION_TEMPLATE ->
                    template.executeWithoutResult(status -> {
                        try {
                            work.run();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    });
                case SAME_LEADER_ONLY -> methods.leaderOnly(work);
                case OTHER_LEADER_ONLY -> methods.otherLeaderOnly(work);
            }
        }

        /** Ends the read from the socket once the interrupt has come. Returns whether the cell has ended. */
        boolean answerAndCheck() {
            try {
                if (thread.join().isInterrupted()) {
                    peer.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return verdict.isDone();
        }

        @Override
        public String toString() {
            return task + " > " + call + " > " + wait;
        }
    }
}
