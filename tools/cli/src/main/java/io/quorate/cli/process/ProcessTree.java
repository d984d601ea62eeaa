package io.quorate.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A command and all processes that it has started, directly or not.
 *
 * <p>The operating system forgets the ancestors of a process whose parent ends. So the tree remembers each descendant
 * that it has seen. On Linux it also finds processes by a variable in the environment that they inherit.
 *
 * <p>Not thread-safe.
 */
final class ProcessTree {

    /** Ends a search on a machine that starts processes faster than they can be examined. */
    private static final int MAX_NEW_PROCESSES = 10_000;

    private static final int MAX_REREADS = 20;
    private static final long REREAD_NANOS = 1_000_000;

    /** The name is unique, not the value, so that a nested {@code quorate lock} does not overwrite it. */
    private final String marker = "QUORATE_RUN_" + UUID.randomUUID().toString().replace("-", "");

    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** Returns the id of the process that the machine has started last, or 0 if that is unknown. */
    private final LongSupplier newestPid;

    ProcessTree() {
        this(ProcessTree::readNewestPid);
    }

    ProcessTree(LongSupplier newestPid) {
        this.newestPid = newestPid;
    }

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

    /** Searches all processes of the machine for new members, and returns those of the tree that it found running. */
    List<ProcessHandle> scan() {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        long newest;
        do {
            newest = newestPid.getAsLong();
            found.addAll(running());
            ProcessHandle.allProcesses().filter(this::hasMarker).forEach(found::add);
            // A member may have started its successor and ended during the search. The successor has a larger id,
            // unless the ids have wrapped around. Then the search is repeated.
            for (long pid = newest + 1; pid <= newestPid.getAsLong() && pid < newest + MAX_NEW_PROCESSES; pid++) {
                ProcessHandle.of(pid).filter(this::hasMarker).ifPresent(found::add);
            }
        } while (newestPid.getAsLong() < newest);
        List<ProcessHandle> roots = found.stream()
                .filter(process -> process.parent().filter(found::contains).isEmpty())
                .toList();
        roots.forEach(root -> root.descendants().forEach(found::add));
        known.addAll(found);
        return List.copyOf(found);
    }

    /** Returns whether a process is in the process group of this one. Without Linux, it assumes so. */
    static boolean isInOwnGroup(ProcessHandle process) {
        return group(process).equals(group(ProcessHandle.current()));
    }

    private static String group(ProcessHandle process) {
        String stat = procFile(process.pid() + "/stat");
        // The name in parentheses may contain spaces. The state, the parent and the group follow it.
        return stat.isEmpty() ? "" : stat.substring(stat.lastIndexOf(')') + 2).split(" ", 4)[2];
    }

    private static long readNewestPid() {
        String load = procFile("loadavg").strip();
        return load.isEmpty() ? 0 : Long.parseLong(load.substring(load.lastIndexOf(' ') + 1));
    }

    private boolean hasMarker(ProcessHandle process) {
        String environment = environmentOf(process);
        // The environment is empty for a moment while a process loads another program.
        for (int i = 0; i < MAX_REREADS && environment.isEmpty(); i++) {
            boolean isLoading = isLoading(process);
            environment = environmentOf(process);
            if (!isLoading) {
                break;
            }
            LockSupport.parkNanos(REREAD_NANOS);
        }
        return environment.contains(marker + "=");
    }

    /** Reads the environment again if it is truncated, because the process has just loaded another program. */
    private static String environmentOf(ProcessHandle process) {
        String file = process.pid() + "/environ";
        String environment = procFile(file);
        return environment.isEmpty() || environment.endsWith("\0") ? environment : procFile(file);
    }

    /** Returns whether a process runs or waits for the disk, and has memory, which threads of the kernel have not. */
    private static boolean isLoading(ProcessHandle process) {
        String status = procFile(process.pid() + "/status");
        return status.contains("\nVmSize:")
                && (status.contains("\nState:\tR") || status.contains("\nState:\tD"))
                && Files.isReadable(Path.of("/proc", process.pid() + "/environ"));
    }

    /** In a container without an init process, an orphan that has ended stays a zombie, which Java reports as alive. */
    private static boolean isZombie(ProcessHandle process) {
        String status = procFile(process.pid() + "/status");
        return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
    }

    /** Returns an empty text if the process has ended, belongs to another user, or does not run on Linux. */
    private static String procFile(String name) {
        try {
            return Files.readString(Path.of("/proc", name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
