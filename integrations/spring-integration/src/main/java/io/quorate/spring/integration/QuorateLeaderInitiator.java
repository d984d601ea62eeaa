package io.quorate.spring.integration;

import static java.util.Objects.requireNonNull;

import io.quorate.Quorate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.CallerTransactions;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * Elects one instance of your application as the leader of a Spring Integration role. The endpoints of that role start
 * on the elected instance.
 *
 * <pre>
 * &#64;Bean
 * QuorateLeaderInitiator leaderInitiator(Quorate quorate) {
 *     return new QuorateLeaderInitiator(quorate, new DefaultCandidate(UUID.randomUUID().toString(), "reports"));
 * }
 * </pre>
 *
 * <p>The application context starts and stops this bean. The bean publishes an {@link OnGrantedEvent} when this
 * instance becomes the leader, and an {@link OnRevokedEvent} when it stops being the leader. It publishes the events
 * and calls your {@code Candidate} on a separate thread. A disconnected leader gives up its role before its session can
 * expire, so that no two instances lead at the same time.
 *
 * <p>If the candidate or a listener fails, the election logs the failure and hands over to another instance. This
 * instance rejoins the election after a delay.
 *
 * <p>At shutdown, this bean stops before the web server. Another instance can therefore take over while the last web
 * requests are still running.
 */
public final class QuorateLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {

    /** Above the phase of Spring Boot's web server. {@code LockRegistryLeaderInitiator} has the same. */
    private static final int PHASE = Integer.MAX_VALUE - 1000;

    private final Quorate quorate;
    private final Candidate candidate;
    private final AtomicReference<@Nullable LeaderElection> election = new AtomicReference<>();
    private volatile LeaderEventPublisher events = new DefaultLeaderEventPublisher();

    /**
     * Creates an initiator that has not started.
     *
     * @param candidate the candidate. Its role becomes the name of the election, so you can pass the role to
     *     {@link Quorate#watchLeader}. Use a {@code DefaultCandidate} if you only need the events
     */
    public QuorateLeaderInitiator(Quorate quorate, Candidate candidate) {
        this.quorate = requireNonNull(quorate, "quorate");
        this.candidate = requireNonNull(candidate, "candidate");
    }

    /** Called by the application context. */
    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        this.events = new DefaultLeaderEventPublisher(publisher);
    }

    /** Takes part in the election. Returns without waiting for the backend. */
    @Override
    public void start() {
        LeaderElection next =
                LeaderElection.builder(candidate.getRole()).task(this::lead).build(quorate);
        if (election.compareAndSet(null, next)) {
            next.start();
        }
    }

    /**
     * Gives up the role, waits until the candidate and the listeners have been notified, and hands over to another
     * instance.
     */
    @Override
    public void stop() {
        LeaderElection current = election.getAndSet(null);
        if (current != null) {
            current.close();
        }
    }

    @Override
    public boolean isRunning() {
        return election.get() != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /**
     * Returns a context that reports whether this instance is currently the leader. You may keep the context, because
     * it stays up to date when the leader changes. Its {@code isLeader()} returns false before {@link #start()} and
     * after {@link #stop()}. Any thread may call its methods, which never block.
     */
    public Context getContext() {
        return new Context() {
            @Override
            public boolean isLeader() {
                return currentTerm().isPresent();
            }

            @Override
            public void yield() {
                currentTerm().ifPresent(Leadership::stepDown);
            }

            @Override
            public String getRole() {
                return candidate.getRole();
            }
        };
    }

    private Optional<Leadership> currentTerm() {
        return Optional.ofNullable(election.get())
                .flatMap(LeaderElection::leadership)
                .filter(term -> !term.shouldStop());
    }

    private void lead(Leadership leadership) throws InterruptedException {
        String role = candidate.getRole();
        Context term = new TermContext(leadership, role);
        try {
            candidate.onGranted(term);
            events.publishOnGranted(this, term, role);
            // Hold the role until the end of the term interrupts this thread. The candidate may have consumed that
            // interrupt already, so check first.
            if (!leadership.shouldStop()) {
                new CountDownLatch(1).await();
            }
        } finally {
            // These callbacks report the end of the term, so their transactions must commit without it.
            CallerTransactions.of(quorate.context()).leave(leadership);
            try {
                candidate.onRevoked(term);
            } finally {
                events.publishOnRevoked(this, term, role);
            }
        }
    }

    /** A term as Spring Integration sees it. */
    private record TermContext(Leadership leadership, String role) implements Context {

        @Override
        public boolean isLeader() {
            return leadership.isHeld();
        }

        @Override
        public void yield() {
            leadership.stepDown();
        }

        @Override
        public String getRole() {
            return role;
        }
    }
}
