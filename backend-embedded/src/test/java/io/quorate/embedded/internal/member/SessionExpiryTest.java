package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader ends the sessions that it has not heard of for their timeout, and none that it could not have heard of. */
class SessionExpiryTest {

    private static final long TIMEOUT = 1_000;
    private static final long DEAF = 300;

    private final SessionExpiry expiry = new SessionExpiry(DEAF, 0);
    private final List<Long> expired = new ArrayList<>();

    /** Looks every 100 units, from one instant to another. */
    private void expireSilent(long from, long to) {
        for (long now = from; now <= to; now += 100) {
            expiry.expireSilent(now, expired::add);
        }
    }

    @Test
    void silentSessionEndsOnceAfterItsTimeout() {
        expiry.opened(1, TIMEOUT, 0);
        expireSilent(100, 1_000);
        assertThat(expired).isEmpty();
        expireSilent(1_100, 5_000);
        assertThat(expired).containsExactly(1L);
    }

    @Test
    void signOfLifeCountsFromItsReceipt() {
        expiry.opened(1, TIMEOUT, 0);
        expiry.opened(2, TIMEOUT, 0);
        expireSilent(100, 900);
        expiry.heardOf(1, 950);
        expireSilent(1_000, 1_900);
        assertThat(expired).containsExactly(2L);
        expireSilent(2_000, 2_000);
        assertThat(expired).containsExactly(2L, 1L);
    }

    @Test
    void longPauseOfTheLeaderCountsAsAShortSilence() {
        expiry.opened(1, TIMEOUT, 0);
        expireSilent(100, 500);
        expireSilent(10_500, 10_700);
        assertThat(expired).isEmpty();
        expireSilent(10_800, 10_900);
        assertThat(expired).containsExactly(1L);
    }

    @Test
    void signOfLifeRightAfterAPauseIsNotDatedInTheFuture() {
        expiry.opened(1, TIMEOUT, 0);
        expireSilent(100, 500);
        expiry.heardOf(1, 10_500);
        expiry.opened(2, TIMEOUT, 10_500);
        expireSilent(10_600, 11_500);
        assertThat(expired).isEmpty();
        expireSilent(11_600, 11_600);
        assertThat(expired).containsExactlyInAnyOrder(1L, 2L);
    }

    /** Were a pause no silence at all, a leader that always comes late would never end a session. */
    @Test
    void sessionEndsWithinTwoTimeoutsThoughTheLeaderPausesAgainAndAgain() {
        expiry.opened(1, TIMEOUT, 0);
        for (long now = 2 * DEAF; now <= 2 * TIMEOUT + 2 * DEAF; now += 2 * DEAF) {
            expiry.expireSilent(now, expired::add);
        }
        assertThat(expired).containsExactly(1L);
    }

    @Test
    void sessionThatIsAboutToEndIsGone() {
        expiry.opened(5, TIMEOUT, 0);
        assertThat(expiry.isGone(5, 5)).isFalse();
        expiry.expiring(5);
        assertThat(expiry.isGone(5, 5)).isTrue();
        expireSilent(100, 5_000);
        assertThat(expired).isEmpty();
    }

    @Test
    void sessionThatHasEndedIsGoneAndOneThatIsNotAppliedYetIsNot() {
        expiry.opened(5, TIMEOUT, 0);
        expiry.closed(5);
        assertThat(expiry.isGone(5, 7)).isTrue();
        assertThat(expiry.isGone(8, 7)).isFalse();
    }

    @Test
    void closedSessionDoesNotExpire() {
        expiry.opened(1, TIMEOUT, 0);
        expiry.closed(1);
        expireSilent(100, 5_000);
        assertThat(expired).isEmpty();
    }
}
