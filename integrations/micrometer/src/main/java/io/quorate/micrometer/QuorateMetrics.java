package io.quorate.micrometer;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.distribution.TimeWindowMax;
import io.quorate.Incubating;
import io.quorate.QuorateListener;
import io.quorate.SessionId;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigEvent;
import io.quorate.job.JobEvent;
import io.quorate.job.JobSnapshot;
import io.quorate.leader.LeadershipEvent;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockEvent;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.SessionEvent.Operation;
import io.quorate.spi.SessionEvent.OperationEnded;
import io.quorate.spi.SessionEvent.Result;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Records the events of clients in Micrometer registries. Set it as the {@linkplain io.quorate.Quorate.Builder#listener
 * listener} of one client, or of several, whose metrics are then added up.
 *
 * <p>The tag of a lock, a leadership or any other recipe is its family: {@code orders} for {@code orders/42}. Its
 * meters appear with the value 0 when the first event of the family arrives. After {@value #MAX_FAMILIES} families of
 * one recipe, further ones share the tag {@value #OTHER}.
 *
 * <p>Thread-safe.
 */
@Incubating
public final class QuorateMetrics implements QuorateListener, MeterBinder {

    /** The most families of one recipe that have meters of their own. */
    static final int MAX_FAMILIES = 200;

    /** The tag of all further families. */
    static final String OTHER = "other";

    private static final int MAX_EARLY = 1_000;

    /** A caller reports its wait once in each window. The gauge forgets it after some windows without a report. */
    private static final long WAIT_WINDOW_MILLIS = 10_000;

    private static final int WAIT_WINDOWS = 3;

    private final Registries registries = new Registries();

    private final Counters endedSessions =
            counter("quorate.session.ended", "Sessions that the backend ended, with all that they held", Tags.empty());
    private final Counters droppedEvents =
            counter("quorate.events.dropped", "Events that are missing in the other meters", Tags.empty());

    private final Families<LockMeters> locks = new Families<>(this::lockMeters);
    private final Families<LeaderMeters> leaderships = new Families<>(this::leaderMeters);
    private final Families<JobMeters> jobs = new Families<>(this::jobMeters);
    private final Families<ConfigMeters> configs = new Families<>(this::configMeters);
    private final Families<BreakerMeters> breakers = new Families<>(this::breakerMeters);
    private final Map<Operation, Map<Result, Timers>> operations = new ConcurrentHashMap<>();
    private final Set<SessionId> connected = gauge(
            "quorate.session.connected",
            "Sessions with a connection to the backend",
            Tags.empty(),
            ConcurrentHashMap.<SessionId>newKeySet(),
            Set::size);
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Event> early = new ArrayList<>();
    private volatile boolean bound;

    /** The clock of the first registry. */
    private volatile Clock clock = Clock.SYSTEM;

    /**
     * Creates metrics without a registry, for a framework that calls {@link #bindTo}. They keep the first
     * {@value #MAX_EARLY} events until that call, and drop further ones.
     */
    public QuorateMetrics() {}

    /** Creates metrics that are recorded in a registry. */
    public QuorateMetrics(MeterRegistry registry) {
        bindTo(registry);
    }

    /** Adds a registry, which receives all meters from now on. Its common tags and filters apply to them. */
    @Override
    public void bindTo(MeterRegistry registry) {
        lock.lock();
        try {
            registries.add(registry);
            if (!bound) {
                clock = registry.config().clock();
                early.forEach(this::count);
                early.clear();
                bound = true;
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onEvent(Event event) {
        // The states of breakers feed only gauges, which need no registry yet. They may exceed the early events.
        boolean isBreakerState = event instanceof BreakerEvent && !(event instanceof BreakerEvent.Calls);
        if (bound || isBreakerState || !isKept(event)) {
            count(event);
        }
    }

    /** Keeps an event for the first registry, unless there is one. */
    private boolean isKept(Event event) {
        lock.lock();
        try {
            if (!bound && early.size() < MAX_EARLY) {
                early.add(event);
            }
            return !bound;
        } finally {
            lock.unlock();
        }
    }

    private void count(Event event) {
        registries.refresh();
        switch (event) {
            case OperationEnded ended ->
                record(
                        operations.computeIfAbsent(ended.operation(), this::operationMeters),
                        ended.result(),
                        ended.took());
            case SessionEvent.Changed changed -> sessionChanged(changed);
            case JobEvent ofJob -> onJob(jobs.of(ofJob.family()), ofJob);
            case ConfigEvent.RefusalChanged changed ->
                add(configs.of(changed.family()).refused(), changed.refusing() ? 1 : -1);
            case ConfigEvent.Adopted adopted ->
                configs.of(adopted.family()).revision().set(adopted.revision());
            case ConfigEvent.Rejected rejected ->
                configs.of(rejected.family()).rejections().increment(1);
            case BreakerEvent ofBreaker -> onBreaker(breakers.of(ofBreaker.family()), ofBreaker);
            case EventsDropped dropped -> droppedEvents.increment((double) dropped.count());
            default -> onOwnership(event);
        }
    }

    private void onJob(JobMeters job, JobEvent event) {
        if (event instanceof JobEvent.Started started) {
            job.late().record(started.late().isNegative() ? Duration.ZERO : started.late());
        } else if (event instanceof JobEvent.Ended ended) {
            JobSnapshot.Outcome outcome = ended.run().outcome();
            record(job.runs(), outcome, ended.run().took());
            if (outcome == JobSnapshot.Outcome.FAILED || outcome == JobSnapshot.Outcome.LOST) {
                setToNow(job.lastFailure());
            }
        } else if (event instanceof JobEvent.Scheduled next) {
            job.dueSeconds()
                    .put(
                            next.name(),
                            next.nextDueAt()
                                    .map(due -> (double) due.getEpochSecond())
                                    .orElse(Double.POSITIVE_INFINITY));
        } else if (event instanceof JobEvent.Closed closed) {
            job.dueSeconds().remove(closed.name());
        }
    }

    private void onOwnership(Event event) {
        if (event instanceof LockEvent.Acquired acquired) {
            LockMeters lock = locks.of(acquired.family());
            lock.acquired().record(acquired.waited());
            lock.active().incrementAndGet();
        } else if (event instanceof LockEvent.Waiting waiting) {
            locks.of(waiting.family()).waitingSeconds().record((double)
                    waiting.waited().toSeconds());
        } else if (event instanceof LockEvent.NotAcquired missed) {
            locks.of(missed.family()).notAcquired().record(missed.waited());
        } else if (event instanceof LockEvent.Released released) {
            lockEnded(released.family(), LossCause.RELEASED, released.held());
        } else if (event instanceof LockEvent.Lost lost) {
            lockEnded(lost.family(), lost.cause(), lost.held());
        } else if (event instanceof LeadershipEvent.Acquired acquired) {
            leaderships.of(acquired.family()).active().incrementAndGet();
        } else if (event instanceof LeadershipEvent.Ended ended) {
            LeaderMeters leadership = leaderships.of(ended.family());
            add(leadership.active(), -1);
            noteIfLost(leadership.lastLoss(), ended.cause());
            Counters terms = leadership.terms().get(ended.cause());
            if (terms != null) {
                terms.increment(1);
            }
        }
    }

    private static void onBreaker(BreakerMeters breaker, BreakerEvent event) {
        if (event instanceof BreakerEvent.Created) {
            breaker.total().incrementAndGet();
            breaker.hasTotal().set(true);
        } else if (event instanceof BreakerEvent.Discarded discarded) {
            breaker.total().decrementAndGet();
            breaker.changeBy(discarded.state(), -1);
        } else if (event instanceof BreakerEvent.Changed changed) {
            breaker.changeBy(changed.from(), -1);
            breaker.changeBy(changed.to(), 1);
        } else if (event instanceof BreakerEvent.Calls calls) {
            breaker.succeeded().increment((double) calls.succeeded());
            breaker.failed().increment((double) calls.failed());
            breaker.rejected().increment((double) calls.rejected());
            breaker.slow().increment((double) calls.slow());
        }
    }

    private void sessionChanged(SessionEvent.Changed changed) {
        if (changed.state() == SessionState.CONNECTED) {
            connected.add(changed.session());
        } else {
            connected.remove(changed.session());
        }
        if (changed.state() == SessionState.EXPIRED) {
            endedSessions.increment(1);
        }
    }

    private void lockEnded(String family, LossCause end, Duration held) {
        LockMeters lock = locks.of(family);
        add(lock.active(), -1);
        record(lock.held(), end, held);
        noteIfLost(lock.lastLoss(), end);
    }

    private void noteIfLost(AtomicLong lastLoss, LossCause end) {
        if (end != LossCause.RELEASED && end != LossCause.SESSION_CLOSED) {
            setToNow(lastLoss);
        }
    }

    /** Notes the time of a rare event. An alert on a counter would miss an event before the counter's first scrape. */
    private void setToNow(AtomicLong epochSeconds) {
        epochSeconds.set(TimeUnit.MILLISECONDS.toSeconds(clock.wallTime()));
    }

    /** Changes a count, which does not fall below zero: the event of the beginning may have been dropped. */
    private static void add(AtomicLong count, int change) {
        count.updateAndGet(before -> Math.max(0, before + change));
    }

    private static <E> void record(Map<E, Timers> timers, E outcome, Duration duration) {
        Timers timer = timers.get(outcome);
        if (timer != null) {
            timer.record(duration);
        }
    }

    // ---------------------------------------------------------------- the meters of each recipe

    private record LockMeters(
            Timers acquired,
            Timers notAcquired,
            Map<LossCause, Timers> held,
            AtomicLong active,
            AtomicLong lastLoss,
            TimeWindowMax waitingSeconds) {}

    private LockMeters lockMeters(String lock) {
        Tags tags = Tags.of("lock", lock);
        String acquire = "quorate.lock.acquire";
        String waited = "Time that callers waited for a lock or for permits";
        return new LockMeters(
                timer(acquire, waited, tags.and("outcome", "acquired")),
                timer(acquire, waited, tags.and("outcome", "not_acquired")),
                each(
                        EnumSet.allOf(LossCause.class),
                        end -> timer("quorate.lock.held", "Time that locks were held", tags.and("end", end))),
                gauge("quorate.lock.active", "Locks that this instance holds", tags),
                gauge("quorate.lock.last.loss.seconds", "Unix time of the last loss of a lock", tags),
                gauge(
                        "quorate.lock.waiting.seconds",
                        "Longest wait of a caller that still waits",
                        tags,
                        new TimeWindowMax(clock, WAIT_WINDOW_MILLIS, WAIT_WINDOWS),
                        TimeWindowMax::poll));
    }

    private record LeaderMeters(AtomicLong active, AtomicLong lastLoss, Map<LossCause, Counters> terms) {}

    private LeaderMeters leaderMeters(String leadership) {
        Tags tags = Tags.of("leadership", leadership);
        return new LeaderMeters(
                gauge("quorate.leader", "Whether this instance leads", tags),
                gauge("quorate.leader.last.loss.seconds", "Unix time of the last loss of a leadership", tags),
                each(
                        EnumSet.allOf(LossCause.class),
                        end -> counter("quorate.leader.terms", "Terms that have ended", tags.and("end", end))));
    }

    private record JobMeters(
            Timers late,
            AtomicLong lastFailure,
            Map<String, Double> dueSeconds,
            Map<JobSnapshot.Outcome, Timers> runs) {}

    private JobMeters jobMeters(String job) {
        // Prometheus uses the label "job" for the application, and would rename a tag of that name.
        Tags tags = Tags.of("job.name", job);
        return new JobMeters(
                timer("quorate.job.late", "Time from the due time to the start of a run", tags),
                gauge("quorate.job.last.failure.seconds", "Unix time of the last failed or lost run", tags),
                gauge(
                        "quorate.job.next.due.seconds",
                        "Unix time at which the next run is due",
                        tags,
                        new ConcurrentHashMap<String, Double>(),
                        due -> due.values().stream().min(Double::compare).orElse(Double.NaN)),
                each(
                        EnumSet.complementOf(EnumSet.of(JobSnapshot.Outcome.RUNNING)),
                        outcome -> timer("quorate.job.run", "Duration of runs", tags.and("outcome", outcome))));
    }

    private record ConfigMeters(AtomicLong revision, AtomicLong refused, Counters rejections) {}

    private ConfigMeters configMeters(String config) {
        Tags tags = Tags.of("config", config);
        return new ConfigMeters(
                gauge("quorate.config.revision", "Revision of the current configuration", tags),
                gauge("quorate.config.refused", "Watchers that refuse the newest configuration", tags),
                counter("quorate.config.rejections", "Configurations that were refused", tags));
    }

    /**
     * The meters of the circuit breakers of one family.
     *
     * @param total how many of them exist
     * @param hasTotal false for a guarded backend, which is one breaker and reports only its changes
     * @param open how many of them are open
     * @param halfOpen how many of them are half open. All others are closed
     */
    private record BreakerMeters(
            AtomicLong total,
            AtomicBoolean hasTotal,
            AtomicLong open,
            AtomicLong halfOpen,
            Counters succeeded,
            Counters failed,
            Counters rejected,
            Counters slow) {

        long closed() {
            return Math.max(0, (hasTotal.get() ? total.get() : 1) - open.get() - halfOpen.get());
        }

        void changeBy(CircuitBreaker.State state, int change) {
            if (state != CircuitBreaker.State.CLOSED) {
                add(state == CircuitBreaker.State.OPEN ? open : halfOpen, change);
            }
        }
    }

    private BreakerMeters breakerMeters(String breaker) {
        Tags tags = Tags.of("breaker", breaker);
        String state = "quorate.breaker.state";
        String present = "Circuit breakers of this instance in each state";
        String calls = "quorate.breaker.calls";
        String ended = "Calls through a circuit breaker";
        BreakerMeters created = new BreakerMeters(
                new AtomicLong(),
                new AtomicBoolean(),
                gauge(state, present, tags.and("state", "open")),
                gauge(state, present, tags.and("state", "half_open")),
                counter(calls, ended, tags.and("outcome", "succeeded")),
                counter(calls, ended, tags.and("outcome", "failed")),
                counter(calls, ended, tags.and("outcome", "rejected")),
                counter("quorate.breaker.slow.calls", "Calls that took too long", tags));
        return gauge(state, present, tags.and("state", "closed"), created, BreakerMeters::closed);
    }

    private Map<Result, Timers> operationMeters(Operation operation) {
        Tags tags = Tags.of("kind", tagOf(operation));
        return each(
                EnumSet.allOf(Result.class),
                outcome -> timer("quorate.operation", "Operations on the backend", tags.and("outcome", outcome)));
    }

    private Timers timer(String name, String description, Tags tags) {
        return new Timers(
                registries.register(Timer.builder(name).description(description).tags(tags)::register));
    }

    private Counters counter(String name, String description, Tags tags) {
        return new Counters(registries.register(
                Counter.builder(name).description(description).tags(tags)::register));
    }

    private AtomicLong gauge(String name, String description, Tags tags) {
        return gauge(name, description, tags, new AtomicLong(), AtomicLong::get);
    }

    private <T> T gauge(String name, String description, Tags tags, T value, ToDoubleFunction<T> read) {
        registries.register(
                Gauge.builder(name, value, read).description(description).tags(tags)::register);
        return value;
    }

    /** Creates a meter for each of some constants, from the value of its tag. */
    private static <E extends Enum<E>, M> Map<E, M> each(Set<E> outcomes, Function<String, M> create) {
        return outcomes.stream().collect(Collectors.toMap(outcome -> outcome, outcome -> create.apply(tagOf(outcome))));
    }

    private static String tagOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** One timer, as each registry has it. */
    private record Timers(Collection<Timer> all) {
        void record(Duration duration) {
            all.forEach(timer -> timer.record(duration));
        }
    }

    /** One counter, as each registry has it. */
    private record Counters(Collection<Counter> all) {
        void increment(double amount) {
            all.forEach(counter -> counter.increment(amount));
        }
    }

    /** The meters of one recipe by family. Bounded, because the names of locks may come from users. */
    private static final class Families<M> {

        private final Map<String, M> known = new ConcurrentHashMap<>();
        private final Function<String, M> create;

        Families(Function<String, M> create) {
            this.create = create;
        }

        M of(String family) {
            M found = known.get(family);
            if (found != null) {
                return found;
            }
            return known.computeIfAbsent(known.size() < MAX_FAMILIES ? family : OTHER, create);
        }
    }
}
