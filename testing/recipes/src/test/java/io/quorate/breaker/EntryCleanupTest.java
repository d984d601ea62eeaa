package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client deletes only those entries that no instance needs. */
final class EntryCleanupTest extends BreakerClients {

    @BeforeEach
    void startAClientThatDoesNotUseTheName() {
        await(CircuitBreaker.connect(openAltered(options -> options.sessionTimeout(MINUTE))));
    }

    @Test
    void entriesGoFiveMinutesAfterTheirLastChange() {
        pass(100);
        share(HALF_OPEN);
        write(BreakerEntries.stateKey(BreakerEntries.rootOf("other")), HALF_OPEN.encode());

        pass(299);
        assertThat(keys()).contains(STATE);
        pass(32);
        assertThat(keys()).noneMatch(key -> key.isChildOf(CircuitBreaker.ROOT));

        operations.clear();
        pass(400);
        assertThat(commits()).isZero();
    }

    @Test
    void stateStaysWhileAnInstanceIsActive() {
        share(HALF_OPEN);
        publishPeer(1);

        assertStateStays();
    }

    @Test
    void openStateStaysForALongWait() {
        share(OPEN);

        assertStateStays();
    }

    @Test
    void stateOfAnotherVersionStays() {
        write(STATE, Bytes.utf8("quorate breaker 2"));

        assertStateStays();
    }

    @Test
    void overrideStaysUntilItsTimeIsOver() {
        share(SharedState.INITIAL.overriddenBy(ManualOverride.forcedOpen("repair", Duration.ofSeconds(401)), 0));

        assertStateStays();
        pass(32);
        assertThat(keys()).doesNotContain(ROOT);
    }

    @Test
    void lateDeletionLeavesANewOverride() {
        share(HALF_OPEN);
        Runnable send = delayNextCommit();
        assertStateStays();
        SharedState overridden = HALF_OPEN.overriddenBy(ManualOverride.forcedOpen("repair", MINUTE), 0);
        share(overridden);

        send.run();

        assertThat(shared()).isEqualTo(overridden);
    }

    @Test
    void clientWithoutAWatchDeletesNothing() {
        share(HALF_OPEN);
        refuseAtOnce("watch(SUBTREE)");
        fixture().expire(session(clients().get(0)));
        publishPeer(1);

        assertStateStays();
    }

    private void assertStateStays() {
        pass(400);
        assertThat(keys()).contains(STATE);
    }
}
