package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Instances of an application in this process. Each has its own connection, a latch, a watcher and three breakers. A
 * further client, the <i>bystander</i>, takes a free lock once a second.
 */
final class Fleet implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int STARTING_AT_ONCE = 16;
    private static final int JOBS = 5;

    enum Phase {
        START("all start"),
        IDLE("20 s without calls"),
        ERRORS("20 s with 1 % errors"),
        OUTAGE("30 s of outage"),
        RECOVERY("all breakers close"),
        PUBLISH("a publish"),
        LOCK("each takes one lock"),
        JOBS("five jobs run once"),
        RESTART("the server restarts");

        final String title;

        Phase(String title) {
            this.title = title;
        }

        boolean fits(Subject subject) {
            return subject != Subject.CURATOR
                    || !List.of(ERRORS, OUTAGE, RECOVERY, JOBS).contains(this);
        }
    }

    /** The cost of one phase. The server's work includes that for the bystander. */
    record Result(
            Phase phase,
            Duration took,
            FleetServer.Work work,
            Duration slowestLock,
            int leaderChanges,
            Duration withoutLeader) {

        static final List<String> HEADING = List.of(
                "",
                "seconds",
                "requests",
                "writes",
                "CPU seconds",
                "slowest free lock, ms",
                "new leaders",
                "seconds without a leader");

        List<String> cells() {
            return List.of(
                    phase.title,
                    seconds(took),
                    number(work.requests()),
                    number(work.writes()),
                    seconds(work.cpu()),
                    number(slowestLock.toMillis()),
                    number(leaderChanges),
                    seconds(withoutLeader));
        }

        private static String seconds(Duration time) {
            return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0);
        }

        private static String number(long value) {
            return String.format(Locale.ROOT, "%,d", value);
        }
    }

    private interface Step {
        void run(int instance) throws Exception;
    }

    private record Instance(Client client, Client.Candidate candidate, AtomicInteger setting) {}

    private final FleetServer server;
    private final int size;
    private final Client bystander;
    private final List<Instance> instances = new CopyOnWriteArrayList<>();
    private final List<CircuitBreaker> breakers = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(3);
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLong slowestLockNanos = new AtomicLong();
    private final AtomicInteger leader = new AtomicInteger(-1);
    private final AtomicInteger leaderChanges = new AtomicInteger();
    private final AtomicLong withoutLeaderNanos = new AtomicLong();
    private final AtomicLong lastSampleNanos = new AtomicLong();
    private final AtomicInteger jobRuns = new AtomicInteger();
    private volatile Phase phase = Phase.START;

    Fleet(FleetServer server, int size) throws Exception {
        this.server = server;
        this.size = size;
        this.bystander = server.client(0);
    }

    /** Runs a phase. The first one must be the start. */
    Result measure(Phase next) throws Exception {
        if (next == Phase.JOBS) {
            startJobs();
        }
        FleetServer.Work before = server.work();
        if (next == Phase.RESTART) {
            before = new FleetServer.Work(0, before.writes(), Duration.ZERO);
        }
        slowestLockNanos.set(0);
        withoutLeaderNanos.set(0);
        long begun = System.nanoTime();
        phase = next;
        run();
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        if (!List.of(Phase.IDLE, Phase.ERRORS, Phase.OUTAGE, Phase.JOBS).contains(next)) {
            // The instances still write their status or withdraw their reports.
            TimeUnit.SECONDS.sleep(2);
        }
        FleetServer.Work after = server.work();
        FleetServer.Work work = new FleetServer.Work(
                after.requests() - before.requests(),
                after.writes() - before.writes(),
                after.cpu().minus(before.cpu()));
        return new Result(
                next,
                took,
                work,
                Duration.ofNanos(slowestLockNanos.get()),
                leaderChanges.getAndSet(0),
                Duration.ofNanos(withoutLeaderNanos.get()));
    }

    private void run() throws Exception {
        switch (phase) {
            case START -> start();
            case IDLE, ERRORS -> TimeUnit.SECONDS.sleep(20);
            case OUTAGE -> {
                TimeUnit.SECONDS.sleep(30);
                await(() -> breakers.stream().noneMatch(Fleet::isClosed));
            }
            case RECOVERY -> await(() -> breakers.stream().allMatch(Fleet::isClosed));
            case PUBLISH -> {
                bystander.publish(true, 2);
                awaitSetting(2);
            }
            case LOCK ->
                forEach(size, i -> client(i).lock("contended", () -> true).run());
            case JOBS -> {
                int before = jobRuns.get();
                TimeUnit.SECONDS.sleep(jobInterval().toSeconds());
                await(() -> jobRuns.get() - before >= JOBS);
            }
            case RESTART -> {
                server.restart();
                forEach(STARTING_AT_ONCE, i -> await(() -> takesFreeLock(client(i), "own-" + i)));
                await(this::findLeader);
            }
        }
    }

    private void start() throws Exception {
        bystander.publish(false, 1);
        timers.scheduleWithFixedDelay(this::lockAsBystander, 0, 1, TimeUnit.SECONDS);
        lastSampleNanos.set(System.nanoTime());
        timers.scheduleWithFixedDelay(this::sampleLeader, 0, 100, TimeUnit.MILLISECONDS);
        timers.scheduleAtFixedRate(this::callServices, 0, 100, TimeUnit.MILLISECONDS);
        forEach(STARTING_AT_ONCE, i -> {
            Client client = server.client(i + 1);
            Instance instance = new Instance(client, client.candidate(), new AtomicInteger());
            client.watch(true, instance.setting()::set);
            if (client instanceof QuorateClient ours) {
                List.of("bank", "post", "stock")
                        .forEach(name -> breakers.add(ours.quorate().circuitBreaker(name)));
            }
            instances.add(instance);
        });
        awaitSetting(1);
        await(this::findLeader);
    }

    /** Each instance reads the record of each run. Two cores cannot do that for 1,000 instances every few seconds. */
    private Duration jobInterval() {
        return Duration.ofSeconds(size > 300 ? 60 : 20);
    }

    /** Each job has its own second, and its task takes 200 ms, so that no two writes share a notification. */
    private void startJobs() throws Exception {
        forEach(STARTING_AT_ONCE, i -> {
            Quorate quorate = ((QuorateClient) client(i)).quorate();
            for (int number = 0; number < JOBS; number++) {
                Duration offset = jobInterval().multipliedBy(number).dividedBy(JOBS);
                Schedule schedule = after ->
                        Schedule.every(jobInterval()).next(after.minus(offset)).map(due -> due.plus(offset));
                ScheduledJob job = ScheduledJob.builder("job-" + number, schedule)
                        .task(run -> {
                            TimeUnit.MILLISECONDS.sleep(200);
                            jobRuns.incrementAndGet();
                        })
                        .build(quorate);
                job.start();
                await(() -> job.isWaiting() || job.leadership().isPresent());
            }
        });
    }

    private void callServices() {
        Phase now = phase;
        if (now != Phase.ERRORS && now != Phase.OUTAGE && now != Phase.RECOVERY) {
            return;
        }
        IOException failure = new IOException("the service is down");
        for (CircuitBreaker breaker : breakers) {
            boolean fails = now == Phase.OUTAGE || (now == Phase.ERRORS && random.nextInt(100) == 0);
            breaker.tryAcquirePermission()
                    .ifPresent(fails ? call -> call.onError(failure) : CircuitBreaker.Permission::onSuccess);
        }
    }

    private static boolean isClosed(CircuitBreaker breaker) {
        return breaker.state() == CircuitBreaker.State.CLOSED;
    }

    /** An attempt that fails counts with its time too. */
    private void lockAsBystander() {
        long begun = System.nanoTime();
        takesFreeLock(bystander, "free");
        slowestLockNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
    }

    private static boolean takesFreeLock(Client client, String name) {
        try {
            return client.lock(name, () -> true).run();
        } catch (Exception e) {
            return false;
        }
    }

    /** If no instance leads, counts the time since the previous sample as time without a leader. */
    private void sampleLeader() {
        long now = System.nanoTime();
        long elapsed = now - lastSampleNanos.getAndSet(now);
        if (!findLeader()) {
            withoutLeaderNanos.addAndGet(elapsed);
        }
    }

    private boolean findLeader() {
        for (int i = 0; i < instances.size(); i++) {
            if (instances.get(i).candidate().isLeader()) {
                int before = leader.getAndSet(i);
                leaderChanges.addAndGet(before >= 0 && before != i ? 1 : 0);
                return true;
            }
        }
        return false;
    }

    private Client client(int instance) {
        return instances.get(instance).client();
    }

    private void awaitSetting(int value) throws InterruptedException, TimeoutException {
        await(() -> instances.stream().allMatch(instance -> instance.setting().get() == value));
    }

    private void await(BooleanSupplier condition) throws InterruptedException, TimeoutException {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begun > LIMIT.toNanos()) {
                throw new TimeoutException("the phase '" + phase.title + "' did not end");
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private void forEach(int threads, Step step) throws Exception {
        List<Callable<Boolean>> steps = IntStream.range(0, size)
                .<Callable<Boolean>>mapToObj(i -> () -> {
                    step.run(i);
                    return true;
                })
                .toList();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Boolean> done : pool.invokeAll(steps, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                done.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    @Override
    public void close() throws IOException {
        timers.shutdownNow();
        bystander.close();
        try {
            forEach(4 * STARTING_AT_ONCE, i -> client(i).close());
        } catch (Exception e) {
            throw new IOException("the instances did not close", e);
        }
    }
}
