package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.spi.Generation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A recovery ends all sessions, and keeps the revisions that clients have seen. */
final class RecoveredClusterStateTest {

    private static final long START = 100_000;
    private static final Op.Create AUDIT =
            new Op.Create(Key.of("/audit/1"), Bytes.utf8("recover"), Op.Lifetime.PERSISTENT);

    private final Fixture old = new Fixture();
    private final long session = old.open();

    private long create(String path, Bytes value) {
        old.run(old.write(session, Fixture.commit().create(Key.of(path), value)));
        return old.state.appliedIndex();
    }

    private static Bytes generation(long offset) {
        return new Generation(Generation.State.MOVED, offset, 50, "source", "elsewhere").format();
    }

    private StateMachine recover() {
        return new RecoveredClusterState(old.state).continueAt(START, 9_000, MembershipState.EMPTY, AUDIT);
    }

    @Test
    void sessionsEndAndTheRecoveryIsRecorded() {
        old.run(old.enqueue(session, "/lock"));

        StateMachine state = recover();

        assertThat(state.sessions()).isEmpty();
        assertThat(RecoveredClusterState.children(state, Key.of("/lock"))).isEmpty();
        assertThat(RecoveredClusterState.children(state, Key.of("/missing"))).isEmpty();
        assertThat(state.get(AUDIT.key()).orElseThrow().value()).isEqualTo(AUDIT.value());
        assertThat(new RecoveredClusterState(state).lastChangeMillis()).isEqualTo(9_000);
    }

    @ParameterizedTest
    @CsvSource({"0, 700", "300, 700", "700, 300"})
    void entryKeepsTheLargestOffsetOfItsNamespaces(long outer, long inner) {
        long largest = Math.max(outer, inner);
        Map<String, Long> seen = Map.of(
                "/shop", create("/shop", Bytes.EMPTY) + outer,
                "/shop/a/b", create("/shop/a/b", Bytes.EMPTY) + largest,
                "/other/a", create("/other/a", generation(5_000)) + outer);
        create("/~generation", generation(outer));
        long last = create("/shop/~generation", generation(inner));
        assertThat(new RecoveredClusterState(old.state).highestRevision()).isEqualTo(last + largest);

        StateMachine state = recover();

        seen.forEach((path, revision) -> assertThat(state.get(Key.of(path)).orElseThrow())
                .returns(revision, Entry::createRevision)
                .returns(revision, Entry::modRevision));
        for (String path : List.of("/~generation", "/shop/~generation")) {
            assertThat(state.get(Key.of(path)).orElseThrow().value())
                    .as("moved data stays closed")
                    .isEqualTo(generation(0));
        }
    }
}
