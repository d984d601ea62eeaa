package io.quorate.spring.integration;

import static java.util.Objects.requireNonNull;

import io.quorate.Quorate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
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
 * Elects one instance of an application for a role of Spring Integration, and starts the endpoints of that role there.
 *
 * <p>Declare it as a bean. The application context starts and stops it, and receives an {@link OnGrantedEvent} and an
 * {@link OnRevokedEvent} for each term. A thread of its own publishes the events and calls the candidate. The leader
 * gives up its role while its term is still proven, so that no two instances lead at the same time.
 *
 * <p>If the candidate or a listener fails, the election logs the failure and hands over to another instance. This one
 * takes part again after a delay.
 *
 * <p>At shutdown, it stops before the web server does, and therefore hands over while requests still end.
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
     * @param candidate its role is the name of the leadership in Quorate, for example for {@link Quorate#watchLeader}.
     *     Use a {@code DefaultCandidate} if you only need the events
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

    /** Gives up the role, waits until the candidate and the listeners know, and hands over. */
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
     * Returns a view of this instance's role that follows all its terms, so you may keep it. It does not lead before
     * the start or after the stop. Any thread may call its methods, which never wait.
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
