package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuorumTest {

    @Test
    void agreedIndexIsTheLargestOneOnAQuorum() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            long[] values = random.longs(1 + random.nextInt(9), 0, 8).toArray();
            assertThat(learners(values).durableAtQuorum(values[0]))
                    .as(Arrays.toString(values))
                    .isEqualTo(naive(values));
        }
    }

    /** Returns the followers of member 1, which have acknowledged the values after the first one. */
    private static Learners learners(long[] values) {
        List<Integer> ids = IntStream.rangeClosed(1, values.length).boxed().toList();
        Learners learners = new Learners(new ZabPeer(ZabConfig.of(1, 1, ids, ZabConfig.OLDEST_FORMAT), 0));
        for (int member = 1; member < values.length; member++) {
            Learner learner = learners.add(member, new Message.FollowerInfo(0, true, 0, Bench.FORMAT));
            learner.stage = Learner.Stage.ACTIVE;
            learner.acknowledged = values[member];
        }
        return learners;
    }

    private static long naive(long[] values) {
        for (long candidate = 8; candidate > 0; candidate--) {
            long wanted = candidate;
            if (2 * Arrays.stream(values).filter(v -> v >= wanted).count() > values.length) {
                return candidate;
            }
        }
        return 0;
    }

    @Test
    void anyTwoQuorumsShareAMember() {
        for (int members = 1; members <= 9; members++) {
            Quorum quorum = new Quorum(IntStream.rangeClosed(1, members).boxed().toList());
            for (int some = 0; some <= members; some++) {
                assertThat(quorum.isReachedBy(some) && quorum.isReachedBy(members - some))
                        .isFalse();
            }
            assertThat(quorum.isReachedBy(members / 2 + 1)).isTrue();
        }
    }
}
