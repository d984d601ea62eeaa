package io.quorate.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs sh and /proc")
final class ProcessTreeTest {

    /** The largest id that Linux can give to a process. */
    private static final long LAST_PID = (1 << 22) - 1;

    private final ProcessTree tree = new ProcessTree(this::newestPid);
    private final List<Process> successors = new ArrayList<>();
    private boolean isSearching;

    @AfterEach
    void stopSuccessors() {
        successors.forEach(Process::destroyForcibly);
    }

    @Test
    void searchFindsAProcessThatStartsWhileTheIdsWrapAround() {
        List<ProcessHandle> found = tree.scan();

        assertThat(found).containsExactly(successors.get(0).toHandle());
    }

    /** Begins with the last id, and starts a member of the tree once the search has listed all processes. */
    private long newestPid() {
        if (!isSearching) {
            isSearching = true;
            return LAST_PID;
        }
        if (successors.isEmpty()) {
            successors.add(startSuccessor());
        }
        return successors.get(0).pid();
    }

    private Process startSuccessor() {
        // The empty line shows that the shell has been loaded, so that its environment can be read.
        ProcessBuilder command = new ProcessBuilder("sh", "-c", "echo; read line");
        command.environment().put(tree.marker(), "1");
        try {
            Process process = command.start();
            assertThat(process.getInputStream().read()).isEqualTo('\n');
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
