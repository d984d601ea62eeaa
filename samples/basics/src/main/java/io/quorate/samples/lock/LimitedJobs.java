package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.samples.support.BackendArgument;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Eight jobs of different sizes on two instances, of which no more run at the same time than four units of capacity
 * allow.
 */
public final class LimitedJobs {

    private static final List<String> INSTANCES = List.of("ana", "ben");
    private static final int JOBS = 8;

    private final Timeline timeline = new Timeline();
    private final AtomicInteger inUse = new AtomicInteger();
    private final AtomicInteger peak = new AtomicInteger();

    /** Never released: a job waits for it until its work is over. */
    private final CountDownLatch never = new CountDownLatch(1);

    private LimitedJobs() {}

    /**
     * Runs the jobs.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws Exception {
        try (Backend backend = BackendArgument.create(args)) {
            new LimitedJobs().run(backend);
        }
    }

    private void run(Backend backend) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(JOBS);
        try (Quorate ana = open(backend, INSTANCES.get(0));
                Quorate ben = open(backend, INSTANCES.get(1))) {
            List<Quorate> instances = List.of(ana, ben);
            List<Future<?>> jobs = new ArrayList<>();
            for (int i = 0; i < JOBS; i++) {
                int which = i % INSTANCES.size();
                int size = 1 + i % 3;
                jobs.add(threads.submit(() -> job(instances.get(which), INSTANCES.get(which), size)));
            }
            for (Future<?> job : jobs) {
                job.get();
            }
            timeline.tell("all", "%d jobs are done; at most %d units were in use at a time", JOBS, peak.get());
            // Any client can change the limit while the jobs run.
            DistributedSemaphore capacity = capacity(ana);
            capacity.setPermits(6);
            timeline.tell("all", "may use %d units from now on", capacity(ben).permits());
            capacity.setPermits(4);
        } finally {
            threads.shutdownNow();
        }
    }

    private @Nullable Void job(Quorate quorate, String name, int size) throws InterruptedException {
        DistributedSemaphore capacity = capacity(quorate);
        // One ticket, whatever the size. A job holds none of its permits while it waits.
        try (LockLease lease = capacity.withPermits(size).acquire()) {
            work(name, size, lease.token());
        }
        return null;
    }

    private static DistributedSemaphore capacity(Quorate quorate) {
        return DistributedSemaphore.builder("nightly-jobs").initialPermits(4).build(quorate);
    }

    private void work(String name, int size, long token) throws InterruptedException {
        int used = inUse.addAndGet(size);
        peak.accumulateAndGet(used, Math::max);
        timeline.tell(name, "begins job %d, which takes %d; %d in use", token, size, used);
        never.await(100, TimeUnit.MILLISECONDS);
        timeline.tell(name, "ends job %d", token);
        inUse.addAndGet(-size);
    }

    private static Quorate open(Backend backend, String name) throws InterruptedException {
        return Quorate.builder().ownerName(name).open(backend);
    }
}
