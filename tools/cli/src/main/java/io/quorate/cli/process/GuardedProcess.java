package io.quorate.cli.process;

import io.quorate.cli.output.ExitStatus;
import io.quorate.cli.output.Output;
import io.quorate.lease.Lease;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command while a lease is held, and polls both on the calling thread. The lease is <i>proven</i> up to a
 * deadline, which each renewal of the session extends. A {@link Watchdog} kills the command if this process freezes.
 *
 * <p>The run lasts until the command and all processes that it has started have ended. If no renewal comes in time,
 * they get {@code TERM}, and {@code KILL} before the deadline. So none of them runs beside the next holder.
 */
final class GuardedProcess {

    /** How long before the end of the proof the processes are killed. */
    private static final Duration KILL_MARGIN = Duration.ofMillis(500);

    private static final int KILLED = Signals.STATUS_BASE + 9;

    private static final long POLL_MILLIS = 50;

    /** A search for new processes is too expensive for each poll. */
    private static final int POLLS_PER_SCAN = 20;

    private final Lease lease;
    private final Duration grace;
    private final boolean ignoresBackground;
    private final PrintWriter messages;

    /**
     * The command and its descendants. {@code scan()} searches for new ones; {@code running()} lists the known ones.
     */
    private final ProcessTree tree = new ProcessTree();

    private long polls;

    /** The lease's remaining time at the last poll. A larger one shows a renewal, which the watchdog must learn of. */
    private Duration lastLeft = Duration.ZERO;

    private boolean isLost;

    /** Whether this process has received {@code TERM} while the command ran. */
    private boolean gotTerm;

    /**
     * Prepares to run a command.
     *
     * @param grace how long before the end of the proof the command gets {@code TERM}
     * @param ignoresBackground whether a command that ends by itself may leave processes behind
     */
    GuardedProcess(Lease lease, Duration grace, boolean ignoresBackground, PrintWriter messages) {
        this.lease = lease;
        this.grace = grace;
        this.ignoresBackground = ignoresBackground;
        this.messages = messages;
    }

    /** Runs the command, and returns its exit status or a status of this program. */
    int run(List<String> command, Signals signals) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("QUORATE_TOKEN", Long.toString(lease.token()));
        signals.beginQueueing();
        try (Watchdog watchdog = Watchdog.start(tree)) {
            Optional<Process> started = start(builder, watchdog);
            if (started.isEmpty()) {
                report("the lock is lost; the command has not started");
                return ExitStatus.LOST;
            }
            Process process = started.get();
            update(watchdog, tree.running());
            awaitCommand(process, signals, watchdog);
            checkHeldAfter(process);
            awaitBackground(gotTerm || process.exitValue() > Signals.STATUS_BASE, signals, watchdog);
            checkHeldAfter(process);
            return isLost ? ExitStatus.LOST : process.exitValue();
        } catch (IOException e) {
            // The command enters its directory through a link of the watchdog, which the outer message would name.
            report("cannot run " + command.get(0) + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            return ExitStatus.NOT_FOUND;
        } catch (InterruptedException | RuntimeException e) {
            // The caller releases the lease next.
            tree.scan().forEach(ProcessHandle::destroyForcibly);
            throw e;
        }
    }

    /** Starts the command, unless the lease has expired. The watchdog gets its timeout first. */
    private Optional<Process> start(ProcessBuilder command, Watchdog watchdog) throws IOException {
        update(watchdog, List.of());
        watchdog.guardStart(command);
        if (lease.remaining().compareTo(KILL_MARGIN) < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(tree.start(command));
        } catch (IOException e) {
            if (watchdog.preventsStart()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** After a freeze, this process cannot know whether the command ended before the lease did. */
    private void checkHeldAfter(Process process) {
        if (lease.remaining().isZero()) {
            markLost(
                    process.exitValue() == KILLED
                            ? "the lock is lost; the command was killed"
                            : "the lock is lost; the command ended with status " + process.exitValue()
                                    + ", possibly after the loss");
        }
    }

    private void awaitCommand(Process process, Signals signals, Watchdog watchdog) throws InterruptedException {
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            poll(watchdog);
            Optional<Signals.Signal> signal = signals.poll();
            if (signal.isPresent()) {
                // The signal may end a shell, whose children then have no parent to be found by.
                update(watchdog, tree.scan());
                gotTerm |= signal.get().isTerm();
                signal.get().forwardTo(process.toHandle());
            }
        }
    }

    /** Waits for the processes that the command has left behind. They get {@code TERM} if it was stopped. */
    private void awaitBackground(boolean wasStopped, Signals signals, Watchdog watchdog) throws InterruptedException {
        List<ProcessHandle> left = tree.scan();
        if (left.isEmpty() || (ignoresBackground && !wasStopped && !isLost)) {
            return;
        }
        update(watchdog, left);
        if (wasStopped && !isLost) {
            // A signal to the whole process group has already reached the processes in it.
            boolean reachedGroup = signals.drain();
            tree.scan().stream()
                    .filter(each -> !reachedGroup || !ProcessTree.isInOwnGroup(each))
                    .forEach(ProcessHandle::destroy);
        }
        if (!isLost) {
            report("the command has ended; the lock is held until its background processes " + left + " end");
        }
        while (!tree.running().isEmpty() || !tree.scan().isEmpty()) {
            Thread.sleep(POLL_MILLIS);
            poll(watchdog);
            signals.poll().ifPresent(this::signalBackground);
        }
    }

    /** Passes USR1 and USR2 on to each daemon, but not to its children. Any other signal stops all processes. */
    private void signalBackground(Signals.Signal signal) {
        List<ProcessHandle> left = tree.scan();
        if (signal.isUserDefined()) {
            left.stream()
                    .filter(each -> each.parent().filter(left::contains).isEmpty())
                    .forEach(signal::forwardTo);
        } else {
            left.forEach(ProcessHandle::destroy);
        }
    }

    private void poll(Watchdog watchdog) {
        Duration left = lease.remaining();
        if (left.compareTo(KILL_MARGIN) < 0) {
            tree.scan().forEach(ProcessHandle::destroyForcibly);
            markLost("the lock is lost; the command is killed");
        } else if (left.compareTo(grace) < 0 && !isLost) {
            tree.scan().forEach(ProcessHandle::destroy);
            markLost("the lock will be lost in " + left.toMillis() + " ms; the command is stopped");
        } else if (polls++ % POLLS_PER_SCAN == 0) {
            update(watchdog, tree.scan());
        } else if (left.compareTo(lastLeft) > 0) {
            update(watchdog, tree.running());
        }
        lastLeft = left;
    }

    /** Lets the watchdog kill the processes if no further update arrives before the lease expires. */
    private void update(Watchdog watchdog, List<ProcessHandle> processes) {
        watchdog.watch(processes, Collections.max(List.of(lease.remaining(), KILL_MARGIN)));
    }

    private void markLost(String message) {
        if (!isLost) {
            isLost = true;
            report(message);
        }
    }

    private void report(String message) {
        messages.println("quorate: " + Output.escaped(message));
        messages.flush();
    }
}
