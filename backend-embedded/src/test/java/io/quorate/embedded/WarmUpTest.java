package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** A failed warm-up would otherwise show only in the duration of the first change of leaders. */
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
