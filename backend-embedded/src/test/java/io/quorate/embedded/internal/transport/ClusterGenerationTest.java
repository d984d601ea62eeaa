package io.quorate.embedded.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Members from before and after a recovery do not connect. */
final class ClusterGenerationTest {

    private final ClusterGeneration generation = new ClusterGeneration();

    @Test
    void claimOfACallerIsCheckedOnceAndHaltsNothing() {
        generation.set(5);

        assertThat(generation.admits(1, 4)).isFalse();
        assertThat(generation.admits(2, 6)).isFalse();
        assertThat(generation.admits(3, 5)).isTrue();

        assertThat(generation.takeClaimants()).containsExactly(2);
        assertThat(generation.takeClaimants()).isEmpty();
    }

    @Test
    void outdatedMemberRefusesItsFormerPeers() {
        generation.learn(5);
        generation.learn(0);
        assertThat(generation.admits(2, 0)).isFalse();

        generation.set(generation.newest());

        assertThat(generation.current()).isEqualTo(5);
        assertThat(generation.isOutdated()).isFalse();
    }
}
