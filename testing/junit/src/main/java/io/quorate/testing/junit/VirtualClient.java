package io.quorate.testing.junit;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.Quorate;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.session.FrontEnd;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.embedded.internal.session.Timers;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A process of an application in virtual time. It has a client of the ensemble, which a test can pause, disconnect and
 * kill.
 *
 * <p>The test's thread executes all calls to the client's recipes, as if it belonged to this process. So a test can
 * check the leases of a paused process. The tasks of its recipes stop with the process. Confined to the threads of the
 * {@link VirtualClock}.
 *
 * <p>A fault lets virtual time pass until the clients see the consequences that its method names.
 */
@Incubating
public final class VirtualClient {

    /**
     * The longest time from an event until the client reacts. The seed chooses each such time. It may exceed the delay
     * between members, so that a client of a follower can overtake a client of the leader.
     */
    private static final long MAX_RUN_NANOS = 1_500_000;

    /** A constant, so that the result does not depend on the machine. */
    private static final HeapBudget HEAP = new HeapBudget(4L << 30);

    private final VirtualEnsemble ensemble;
    private final VirtualClock clock;
    private final String name;
    private final Ticker ticker;
    private final RandomGenerator reactions;
    private final VirtualEventLoops eventLoops;

    /** Connects the sessions of this process to the members. It has no thread here, so {@link #run} steps it. */
    private final FrontEnd frontEnd;

    private final Remembering backend;
    private final Executor callbacks;
    private @Nullable Quorate quorate;
    private @Nullable ClientSession session;

    /** How far {@link #skewClock} has put this process's clocks ahead of the virtual clock. */
    private long skippedNanos;

    /** The virtual time of the run that is planned for the next timer; {@code Long.MAX_VALUE} if there is none. */
    private long nextTimer = Long.MAX_VALUE;

    private boolean runPlanned;
    private boolean paused;
    private boolean dead;

    /** Whether {@link #cut} or {@link #hang} is in effect. */
    private boolean isolated;

    private boolean stepping;

    VirtualClient(VirtualEnsemble ensemble, VirtualClock clock, String name, SplittableRandom random) {
        this.ensemble = ensemble;
        this.clock = clock;
        this.name = name;
        this.reactions = random.split();
        this.ticker = new Ticker() {
            @Override
            public long nanos() {
                return clock.nanos() + skippedNanos;
            }

            @Override
            public long wallMillis() {
                return clock.instant().plusNanos(skippedNanos).toEpochMilli();
            }
        };
        this.eventLoops = new VirtualEventLoops(ensemble, ticker, this::planRun);
        this.frontEnd = new FrontEnd(
                ensemble::running,
                this::planRun,
                new Timers(ticker, due -> {}),
                eventLoops,
                random,
                VirtualEnsemble.CONNECTION_TIMEOUT,
                HEAP);
        this.backend = new Remembering(new EmbeddedBackend(
                frontEnd,
                "virtual",
                () -> new BackendView("virtual", true, List.of()),
                () -> CompletableFuture.completedFuture(null),
                client -> {}));
        this.callbacks = new VirtualCallbacks(eventLoops.open("callbacks of " + name), clock.turns(), this);
    }

    /** Returns the name of the process, which is also its owner name in queues. */
    public String name() {
        return name;
    }

    /** Returns the client of this process, from {@link #builder()}. The first call opens it. */
    public Quorate quorate() {
        Quorate present = quorate;
        if (present == null) {
            present = builder().openLazily(backend);
            quorate = present;
        }
        return present;
    }

    /**
     * Returns a new builder for a client in this process. Do not change the callback executor, which runs callbacks,
     * tasks and blocking calls in virtual time.
     */
    public Quorate.Builder builder() {
        return Quorate.builder().ownerName(name).callbackExecutor(callbacks);
    }

    /** Returns the backend of this process, on which you open a client from {@link #builder()}. */
    public Backend backend() {
        return backend;
    }

    /** The real backend. It remembers the newest session for the faults. */
    private final class Remembering implements Backend {
        private final EmbeddedBackend real;

        Remembering(EmbeddedBackend real) {
            this.real = real;
        }

        @Override
        public CompletableFuture<Session> open(SessionOptions sessionOptions) {
            return real.open(sessionOptions).thenApply(opened -> {
                ensemble.note(name + " opens session " + opened.id());
                opened.onState(state -> ensemble.note(name + " session " + opened.id() + " " + state));
                session = (ClientSession) opened;
                return opened;
            });
        }

        @Override
        public Capabilities capabilities() {
            return real.capabilities();
        }

        @Override
        public String address() {
            return real.address();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return CompletableFuture.completedFuture(ensemble.describe());
        }

        @Override
        public void close() {
            ClientSession present = session;
            if (present != null) {
                ensemble.await(present.closeAsync(), VirtualEnsemble.CONNECTION_TIMEOUT.plusSeconds(1));
            }
            real.close();
        }
    }

    // ---- faults

    /** Suspends the process, like a long garbage collection. Its clocks continue. */
    public void pause() {
        ensemble.note(name + " pauses");
        paused = true;
    }

    /** Suspends the process for some time. */
    public void pause(Duration time) {
        pause();
        clock.after(time, this::wake);
    }

    /** Continues the process, and returns when it has caught up, as far as other faults allow. */
    public void resume() {
        wake();
        ensemble.awaitRecovered();
    }

    private void wake() {
        ensemble.note(name + " resumes");
        paused = false;
        planRun();
    }

    /** Closes the connection to the members until {@link #restore}. Returns when the process has noticed it. */
    public void cut() {
        interfere("is cut off", message -> Interference.Delivery.BREAKS_CONNECTION);
        isolated = true;
        ensemble.awaitNoticed();
    }

    /**
     * Loses all messages between the process and the members until {@link #restore}. The process must detect this
     * itself.
     */
    public void hang() {
        interfere("hangs", message -> Interference.Delivery.IS_LOST);
        isolated = true;
    }

    /** Ends the effect of {@link #cut} or {@link #hang}. Returns as {@link #resume} does. */
    public void restore() {
        interfere("is restored", null);
        ensemble.awaitRecovered();
    }

    /** Closes the connection after the next write is committed, and before its answer arrives. */
    public void loseNextReply() {
        interfere("loses its next reply", Interference.breakAtNext(Interference.Message.WRITE_REPLY));
    }

    /** Closes the connection before the next write arrives at a member. */
    public void loseNextRequest() {
        interfere("loses its next request", Interference.breakAtNext(Interference.Message.WRITE));
    }

    /**
     * Ends the session as if its timeout had passed. Returns when the leases of the process are not held, and the next
     * candidates and waiters have taken over. A paused or disconnected process stays unaware until it is back, or the
     * deadlines of its leases pass.
     *
     * @throws AssertionError if the ensemble has no quorum for an hour of virtual time
     */
    public void expire() {
        onSession("is to expire", expiring -> ensemble.expire(expiring.id().value()));
    }

    /** Moves the clocks forward, as after a suspended virtual machine. Returns when the due timers have run. */
    public void skewClock(Duration ahead) {
        if (ahead.isNegative()) {
            throw new IllegalArgumentException(
                    "a clock for elapsed time cannot go back by " + BackendText.format(ahead));
        }
        ensemble.note(name + "'s clock jumps by " + BackendText.format(ahead));
        skippedNanos += ahead.toNanos();
        planRun();
        ensemble.awaitNoticed();
    }

    /** Stops the process like a crash. Its session remains until it expires. */
    public void kill() {
        ensemble.note(name + " dies");
        dead = true;
    }

    /** Sets the fault of the newest session's connection, which replaces an earlier one. Null removes it. */
    private void interfere(String what, @Nullable Interference interference) {
        onSession(what, present -> present.interfere(interference));
        isolated = false;
    }

    private void onSession(String what, Consumer<ClientSession> action) {
        ensemble.note(name + " " + what);
        ClientSession present = session;
        if (present == null) {
            throw new IllegalStateException(printable(
                    name + " has no session yet: use it first, or call await(quorate().context().session())"));
        }
        action.accept(present);
        planRun();
    }

    /** Returns whether the process has no connection, although no fault of its own prevents one. */
    boolean isReconnecting() {
        return isRunning() && !isolated && session != null && session.state() == SessionState.SUSPENDED;
    }

    boolean isRunning() {
        return !paused && !dead;
    }

    // ---- stepping

    /** Lets the process react after a random delay, unless such a run is planned already. */
    void planRun() {
        clock.checkThread();
        if (!runPlanned && !dead) {
            runPlanned = true;
            clock.in(reactions.nextLong(1, MAX_RUN_NANOS), () -> {
                runPlanned = false;
                run();
            });
        }
    }

    /**
     * Runs the due timers, the traffic with the members, and the tasks of the event loops. A blocking call within lets
     * time pass and can lead here again, so {@link #stepping} keeps the front end from being entered twice.
     */
    private void run() {
        if (paused || dead) {
            return;
        }
        eventLoops.runTimers(ticker.nanos());
        if (!stepping) {
            stepping = true;
            try {
                while (frontEnd.runOnce()) {
                    // This may cause more work.
                }
            } finally {
                stepping = false;
            }
        }
        while (eventLoops.runNext() && !paused && !dead) {
            // The tasks may cause more work, too.
        }
        planTimer();
    }

    private void planTimer() {
        long now = ticker.nanos();
        long nanos = Math.min(frontEnd.nanosToTimer(now), eventLoops.nanosToTimer(now));
        if (nanos != Long.MAX_VALUE) {
            long due = clock.nanos() + nanos;
            if (due < nextTimer || nextTimer <= clock.nanos()) {
                nextTimer = due;
                clock.in(nanos, () -> {
                    if (nextTimer == due) {
                        nextTimer = Long.MAX_VALUE;
                    }
                    run();
                });
            }
        }
    }

    void close() {
        Quorate present = quorate;
        if (present != null && !dead) {
            paused = false;
            present.close();
        }
    }

    /** Returns the name and the state of the process. */
    @Override
    public String toString() {
        return name + (dead ? " (dead)" : paused ? " (paused)" : "");
    }
}
