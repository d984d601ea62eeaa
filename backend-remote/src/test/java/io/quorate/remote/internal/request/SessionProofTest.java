package io.quorate.remote.internal.request;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All times are milliseconds since the session began to connect. The timeout is 60,000, and the margin 1,200. */
final class SessionProofTest {

    private static final long TIMEOUT = 60_000;
    private static final long MARGIN = 1_200;
    private static final long FULL = TIMEOUT / 2 - MARGIN;

    /** The clock overflows during each test. */
    private static final long ORIGIN = Long.MAX_VALUE - MILLISECONDS.toNanos(20_000);

    private long now;
    private long jumped;

    private final Ticker ticker = new Ticker() {
        @Override
        public long nanos() {
            return instant(now);
        }

        @Override
        public long awakeNanos() {
            return MILLISECONDS.toNanos(now - jumped + 777);
        }
    };

    private SessionProof proof = new SessionProof(Duration.ofMillis(TIMEOUT), ticker, ORIGIN);

    private static long instant(long millis) {
        return ORIGIN + MILLISECONDS.toNanos(millis);
    }

    private long until() {
        return NANOSECONDS.toMillis(proof.until() - ORIGIN);
    }

    private long due() {
        return NANOSECONDS.toMillis(proof.renewalDue() - ORIGIN);
    }

    /** Confirms a write, and returns the deadline. */
    private long write(long sentAt, long repliedAt) {
        now = repliedAt;
        proof.confirmed(instant(sentAt));
        return until();
    }

    private long write(long sentAt) {
        return write(sentAt, sentAt + 10);
    }

    /** Renews when that is due, and returns the least time that remained. */
    private long renewUntil(long end, long roundTrip) {
        long least = Long.MAX_VALUE;
        for (int renewals = 0; now < end; renewals++) {
            assertThat(renewals).as("renewals").isLessThan(1_000);
            long sentAt = Math.max(now + 1, due());
            least = Math.min(least, until() - sentAt - roundTrip);
            write(sentAt, sentAt + roundTrip);
        }
        return least;
    }

    /** Returns when the last renewal of a healthy session was sent. */
    private long healthy() {
        write(0);
        renewUntil(200_000, 10);
        return now - 10;
    }

    @Test
    void firstWriteProvesHalfOfTheTimeoutFromItsSending() {
        assertThat(until()).isZero();

        assertThat(write(100, 5_000)).isEqualTo(100 + FULL);
    }

    @Test
    void firstProofEndsATimeoutAfterTheConnectionBegan() {
        assertThat(write(36_000)).isEqualTo(TIMEOUT - MARGIN);
    }

    @Test
    void proofThatIsTooShortToLastDoesNotBegin() {
        assertThat(write(36_001)).isZero();
    }

    @Test
    void idleSessionGetsAFullProofForEachInterval() {
        write(0);
        for (long sentAt = 10_000; sentAt < 600_000; sentAt += 10_000) {
            assertThat(due()).isEqualTo(sentAt);
            assertThat(write(sentAt)).isEqualTo(sentAt + FULL);
        }
        assertThat(proof.interval()).hasSeconds(10);
    }

    @Test
    void busySessionGetsAFullProofForEachWrite() {
        for (long sentAt = 0; sentAt < 200_000; sentAt += 20) {
            assertThat(write(sentAt)).isEqualTo(sentAt + FULL);
        }
    }

    @Test
    void touchCountsAfterAPingAndTwoMoreWrites() {
        long before = until();
        write(100_000, 100_500);

        assertThat(write(118_499, 118_499)).as("too early for the ping").isEqualTo(before);
        assertThat(write(118_500, 118_600)).as("follows the ping").isEqualTo(before);
        assertThat(write(118_600, 118_700)).as("may precede the ping's answer").isEqualTo(before);
        assertThat(write(118_601, 118_800)).isEqualTo(118_601 + FULL);
    }

    @Test
    void touchCountsFromTheSendingOfItsWrite() {
        write(100_000, 110_000);
        write(128_000);

        assertThat(write(135_000)).isEqualTo(100_000 + TIMEOUT - MARGIN);
    }

    @Test
    void jumpOfTheWallClockIsNoTimeForAPing() {
        write(100_000);
        jumped = 20_000;

        write(120_000);

        assertThat(write(121_000)).isZero();
    }

    @Test
    void lateReplyMovesNothingBack() {
        write(5_000);

        assertThat(write(1_000, 6_000)).isEqualTo(5_000 + FULL);
        proof.disconnected();
        proof.connectsAfter(instant(2_000));
        assertThat(write(40_000)).isEqualTo(5_000 + TIMEOUT - MARGIN);
    }

    @Test
    void writesAfterALongPauseProveNothingUntilAPingHasPassed() {
        long resumed = healthy() + TIMEOUT - 1_000;
        long before = until();

        write(resumed);
        int renewals = 0;
        for (; until() == before && renewals < 100; renewals++) {
            write(due());
        }

        assertThat(renewals).isEqualTo(20);
        assertThat(until()).isEqualTo(resumed + TIMEOUT / 3 + FULL);
    }

    @Test
    void reconnectionProvesTheSessionAtOnce() {
        long last = healthy();

        proof.disconnected();

        assertThat(write(last + 30_000)).isEqualTo(last + 30_000 + FULL);
    }

    @Test
    void connectionAfterALongOutageProvesTheSessionAtOnce() {
        healthy();
        proof.disconnected();
        proof.connectsAfter(instant(900_000));

        assertThat(write(910_000)).isEqualTo(910_000 + FULL);
    }

    /** A leader's task is asked to stop when a tenth of the timeout remains. */
    @Test
    void sessionThatSurvivesAGapStaysProven() {
        for (long gap = 10_000; gap < FULL - 100; gap += 100) {
            now = 0;
            proof = new SessionProof(Duration.ofMillis(TIMEOUT), ticker, ORIGIN);
            long resumed = healthy() + gap;
            long remained = until() - resumed;
            write(resumed);

            assertThat(renewUntil(resumed + 2 * TIMEOUT, 10))
                    .as("after a gap of %d", gap)
                    .isGreaterThan(Math.min(remained, TIMEOUT / 10));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 4_000, 7_000, 8_000})
    void slowServersKeepTheSessionProven(long roundTrip) {
        write(0, roundTrip);

        assertThat(renewUntil(20 * TIMEOUT, roundTrip)).isPositive();
    }

    /**
     * Runs a follower whose leader pings as rarely as it may. Each answer to a ping arrives as late as it may, just
     * before the next write. The client pauses at random.
     */
    @Test
    void deadlineIsNeverAfterTheLeadersExpiry() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            now = 0;
            proof = new SessionProof(Duration.ofMillis(TIMEOUT), ticker, ORIGIN);
            long nextPing = random.nextInt(18_000);
            long touched = 0;
            long noted = 0;
            long answered = 0;
            while (true) {
                long sentAt = now + 1 + random.nextInt(random.nextInt(8) == 0 ? 70_000 : 9_000);
                if (sentAt >= touched + TIMEOUT) {
                    break;
                }
                touched = Math.max(touched, answered);
                // A ping that waits at the follower is answered after this write was forwarded, and before its reply.
                for (; nextPing <= sentAt; nextPing += 18_000) {
                    answered = noted;
                }
                noted = sentAt;

                assertThat(write(sentAt, sentAt + random.nextInt(100)))
                        .as("seed %d", seed)
                        .isLessThan(touched + TIMEOUT);
            }
        }
    }
}
