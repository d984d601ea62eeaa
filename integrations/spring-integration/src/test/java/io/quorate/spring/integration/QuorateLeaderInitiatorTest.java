package io.quorate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;

/** Runs two instances of an application. These tests run on the oldest supported version, too. */
@QuorateTest
final class QuorateLeaderInitiatorTest {

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void closedInstanceHandsOver(Quorate ana, Quorate ben) throws InterruptedException {
        GenericApplicationContext first = instance("ana", ana, new DefaultCandidate());
        expect("granted to ana");
        GenericApplicationContext second = instance("ben", ben, new DefaultCandidate());

        first.close();
        expect("revoked from ana");
        expect("granted to ben");

        second.close();
        expect("revoked from ben");
    }

    @Test
    void leaderMayYield(Quorate ana, Quorate ben) throws InterruptedException {
        LinkedBlockingQueue<Context> terms = new LinkedBlockingQueue<>();
        GenericApplicationContext first = instance("ana", ana, new DefaultCandidate("ana", "leader") {
            @Override
            public void onGranted(Context context) {
                terms.add(context);
            }
        });
        expect("granted to ana");
        GenericApplicationContext second = instance("ben", ben, new DefaultCandidate());
        while (ana.leaderLatch("leader").view().waiters().isEmpty()) {
            Thread.onSpinWait();
        }

        Context term = terms.take();
        assertThat(term.isLeader()).isTrue();
        term.yield();

        expect("revoked from ana");
        expect("granted to ben");
        assertThat(term.isLeader()).isFalse();
        first.close();
        second.close();
    }

    @Test
    void lostLeaderIsRevokedAndTakesPartAgain(Quorate ana, Faults faults) throws InterruptedException {
        GenericApplicationContext context = instance("ana", ana, new DefaultCandidate());
        expect("granted to ana");

        faults.expire(ana);

        expect("revoked from ana");
        expect("granted to ana");
        context.close();
    }

    @Test
    void contextBehavesAsThatOfSpringsInitiator(Quorate ana) throws InterruptedException {
        DefaultCandidate candidate = new DefaultCandidate("ana", "orders");
        LockRegistryLeaderInitiator control = new LockRegistryLeaderInitiator(new DefaultLockRegistry(), candidate);
        checkContext(control, control::getContext);
        QuorateLeaderInitiator initiator = new QuorateLeaderInitiator(ana, candidate);
        Context kept = initiator.getContext();
        checkContext(initiator, () -> kept);
    }

    private <T extends Lifecycle & ApplicationEventPublisherAware> void checkContext(
            T initiator, Supplier<Context> context) throws InterruptedException {
        initiator.setApplicationEventPublisher(
                event -> events.add("leads: " + context.get().isLeader()));
        assertThat(context.get().isLeader()).isFalse();
        assertThat(context.get().getRole()).isEqualTo("orders");
        context.get().yield();
        initiator.start();
        expect("leads: true");
        context.get().yield();
        expect("leads: false");
        expect("leads: true");
        initiator.stop();
        expect("leads: false");
    }

    /** Otherwise, an instance that cannot do its work would lead for ever. */
    @Test
    void candidateThatFailsHandsOver(Quorate ana, Quorate ben) throws InterruptedException {
        GenericApplicationContext first = instance("ana", ana, new DefaultCandidate() {
            @Override
            public void onGranted(Context context) {
                throw new IllegalStateException("planned");
            }
        });
        expect("revoked from ana");
        GenericApplicationContext second = instance("ben", ben, new DefaultCandidate());

        String event = next();
        while (event.equals("revoked from ana")) {
            event = next();
        }

        assertThat(event).isEqualTo("granted to ben");
        first.close();
        second.close();
    }

    private GenericApplicationContext instance(String name, Quorate quorate, DefaultCandidate candidate) {
        GenericApplicationContext context = new GenericApplicationContext();
        context.addApplicationListener((ApplicationListener<AbstractLeaderEvent>)
                event -> events.add((event instanceof OnGrantedEvent ? "granted to " : "revoked from ") + name));
        context.registerBean(QuorateLeaderInitiator.class, () -> new QuorateLeaderInitiator(quorate, candidate));
        context.refresh();
        return context;
    }

    private void expect(String event) throws InterruptedException {
        assertThat(next()).isEqualTo(event);
    }

    private String next() throws InterruptedException {
        String event = events.poll(1, TimeUnit.MINUTES);
        return event == null ? "no event within a minute" : event;
    }
}
