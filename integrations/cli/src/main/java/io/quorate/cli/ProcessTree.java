package io.quorate.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * A command and all processes that it has started, directly or not.
 *
 * <p>The operating system forgets the ancestors of a process whose parent ends. So the tree remembers each descendant
 * that it has seen. On Linux it also finds processes by a variable in the environment that they inherit.
 *
 * <p>Not thread-safe.
 */
final class ProcessTree {

    /** The name is unique, not the value, so that a nested {@code quorate lock} does not overwrite it. */
    private final String marker = "QUORATE_RUN_" + UUID.randomUUID().toString().replace("-", "");

    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** Returns the name of the environment variable that marks the processes. */
    String marker() {
        return marker;
    }

    /** Starts the command. */
    Process start(ProcessBuilder command) throws IOException {
        command.environment().put(marker, "1");
        Process process = command.start();
        known.add(process.toHandle());
        return process;
    }

    /** Returns the known processes that still run. This is cheap, but misses new ones. */
    List<ProcessHandle> running() {
        known.removeIf(process -> !process.isAlive() || isZombie(process));
        return List.copyOf(known);
    }

    /** Searches all processes of the machine for new members, and returns those of the tree that run. */
    List<ProcessHandle> scan() {
        search();
        if (running().isEmpty()) {
            // A process may have started its successor and ended during the first search.
            search();
        }
        return running();
    }

    private void search() {
        ProcessHandle.allProcesses().filter(this::hasMarker).forEach(known::add);
        List<ProcessHandle> roots = known.stream()
                .filter(process -> process.parent().filter(known::contains).isEmpty())
                .toList();
        roots.forEach(root -> root.descendants().forEach(known::add));
    }

    private boolean hasMarker(ProcessHandle process) {
        return procFile(process, "environ").contains(marker + "=");
    }

    /** In a container without an init process, an orphan that has ended stays a zombie, which Java reports as alive. */
    private static boolean isZombie(ProcessHandle process) {
        String status = procFile(process, "status");
        return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
    }

    /** Returns an empty text if the process has ended, belongs to another user, or does not run on Linux. */
    private static String procFile(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
