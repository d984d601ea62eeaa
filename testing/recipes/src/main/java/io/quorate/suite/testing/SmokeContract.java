package io.quorate.suite.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Uses each of the four main recipes once, with two clients. The quick tier runs it on each real backend. */
public abstract class SmokeContract extends RecipeContract {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    record Pool(int size) {}

    @Test
    void lockHasOneHolderAtATime() throws InterruptedException {
        DistributedLock rival = open("b").lock("orders");
        LockLease first = open("a").lock("orders").acquire();
        assertThat(rival.tryAcquire()).isEmpty();

        first.close();

        rival.run(second -> assertThat(second.token()).isGreaterThan(first.token()));
    }

    @Test
    void followerLeadsAfterTheLeaderHasClosed() throws InterruptedException {
        LeaderLatch leader = open("a").leaderLatch("reports");
        LeaderLatch follower = open("b").leaderLatch("reports");
        leader.start();
        long firstTerm = leader.await(LIMIT).token();
        follower.start();
        eventually(follower::isWaiting, "b follows");

        leader.close();

        assertThat(follower.await(LIMIT).token()).isGreaterThan(firstTerm);
    }

    @Test
    void watcherRefusesABadValueAndFollowsAGoodOne() throws InterruptedException {
        ConfigPublisher publisher = open("operator").configPublisher("pool");
        publisher.publish(size("8"));
        ConfigWatcher<Pool> pool = open("a").watchConfig("pool", Pool.class);
        pool.await(LIMIT);
        eventually(() -> !await(publisher.statusAsync()).instances().isEmpty(), "the watcher has registered");

        assertThatThrownBy(() -> publisher.publish(size("many"))).isInstanceOf(ConfigRefusedException.class);
        publisher.publish(size("16"));

        eventually(() -> pool.current().value().size() == 16, "the watcher has the new size");
    }

    private static ConfigUpdate size(String value) {
        return ConfigUpdate.create().set("size", value).checkWithin(LIMIT);
    }

    @Test
    void overrideOpensTheBreakerOfAnotherInstance() throws InterruptedException {
        CircuitBreaker breaker = open("a").circuitBreaker("bank");
        breaker.run(() -> {});

        open("operator").circuitBreaker("bank").override(ManualOverride.forcedOpen("repair", Duration.ofHours(1)));

        eventually(() -> breaker.state() == CircuitBreaker.State.OPEN, "the breaker obeys the override");
        assertThatThrownBy(() -> breaker.run(() -> {})).isInstanceOf(CircuitBreakerOpenException.class);
    }
}
