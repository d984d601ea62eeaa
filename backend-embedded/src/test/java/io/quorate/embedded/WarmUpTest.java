package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** A rehearsal that failed would only be noticed by how long the first change of a leader takes. */
final class WarmUpTest {

    @Test
    void changeOfLeadersGoesWellAndLeavesNoThread() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        assertThat(WarmUp.run()).isTrue();
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().startsWith("quorate-"))
                .isSubsetOf(before);
    }
}
