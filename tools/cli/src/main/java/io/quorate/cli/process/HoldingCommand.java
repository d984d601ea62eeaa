package io.quorate.cli.process;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.ExitStatus;
import io.quorate.lease.Lease;
import io.quorate.lease.QueueView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The base of {@code quorate lock} and {@code quorate lead}. A subclass acquires its lease in {@link #hold}. This class
 * then runs the user's command as a {@link GuardedProcess}, and releases the lease by closing the client.
 */
abstract class HoldingCommand extends Subcommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name, such as orders/42.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingArguments.class,
            description =
                    "The command and its arguments, after --. It runs without a shell, with the fencing token in QUORATE_TOKEN.")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait; 0 to try once. Without it, the command waits as long as it takes."
                    + " On PostgreSQL, it also waits until the session of a holder that crashed earlier has ended.")
    private @Nullable Duration wait;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "5s",
            description =
                    "How long the command has to end after TERM if the lock is about to be lost. The default is ${DEFAULT-VALUE}.")
    private Duration grace = Duration.ZERO;

    @Option(
            names = "--ignore-background",
            description =
                    "Releases as soon as the command ends by itself, even if it leaves processes such as a daemon.")
    private boolean ignoresBackground;

    /** Keeps the parser from taking an argument of the command, such as {@code --json}, for an option of its own. */
    static final class RemainingArguments implements IParameterConsumer {

        @Override
        @SuppressWarnings("JdkObsolete") // The interface of picocli has it.
        public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
            List<String> remaining = new ArrayList<>();
            while (!arguments.isEmpty()) {
                remaining.add(arguments.pop());
            }
            parameter.setValue(remaining);
        }
    }

    /**
     * Waits until this process holds the lock or the leadership of the given name.
     *
     * @param atMost how long to wait; empty for no limit
     * @return empty if it is not free and there is no time to wait
     * @throws TimeoutExceededException if the time is over
     */
    abstract Optional<? extends Lease> hold(Quorate quorate, String name, Optional<Duration> atMost)
            throws InterruptedException;

    /** Reads the queue of the lock or the election. */
    abstract CompletableFuture<QueueView> view(Quorate quorate, String name);

    /** Returns the shortest wait in which {@link #hold} succeeds if the queue is empty. */
    abstract Duration shortestWait();

    @Override
    public final Integer call() throws InterruptedException {
        refuseAmbiguousOptions();
        // A renewal makes the lease valid for nearly half of the session timeout, and the next one follows after a
        // sixth. With a longer grace, the command could get TERM between two normal renewals.
        Duration longest = parent.sessionTimeout().dividedBy(4);
        if (grace.compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    "with a session timeout of " + parent.sessionTimeout().toSeconds() + " s, the grace can be at most "
                            + longest.toMillis() + " ms; raise --session-timeout");
        }
        try (Signals signals = Signals.forCommand()) {
            try (Quorate quorate = parent.open()) {
                Optional<? extends Lease> lease = holdDespiteCrash(quorate);
                if (lease.isEmpty()) {
                    parent.notices().sayPlace();
                    parent.notices().say("'" + name + "' is not free");
                    return ExitStatus.NOT_ACQUIRED;
                }
                int status = new GuardedProcess(lease.get(), grace, ignoresBackground, parent.messages())
                        .run(command, signals);
                if (status == ExitStatus.LOST) {
                    parent.notices().sayPlace();
                }
                return status;
            } catch (TimeoutExceededException e) {
                parent.notices().sayPlace();
                parent.notices().say(String.valueOf(e.getMessage()));
                return ExitStatus.NOT_ACQUIRED;
            } catch (InterruptedException e) {
                if (!signals.isInterrupted()) {
                    throw e;
                }
                parent.notices().sayPlace();
                parent.notices()
                        .say("interrupted; the command has not started. To see the holder: "
                                + parent.notices().command("who", name));
                return signals.exitStatus();
            }
        }
    }

    /** Waits as long as the user has asked, and longer only for a holder that seems to have crashed. */
    private Optional<? extends Lease> holdDespiteCrash(Quorate quorate) throws InterruptedException {
        OverdueHolder overdue = new OverdueHolder(quorate, () -> view(quorate, name), parent.notices());
        try {
            Optional<? extends Lease> lease = hold(quorate, name, Optional.ofNullable(wait));
            if (lease.isPresent() || !overdue.awaitEnd()) {
                return lease;
            }
        } catch (TimeoutExceededException e) {
            if (e.getCause() instanceof BackendUnavailableException || !overdue.awaitEnd()) {
                throw e;
            }
        }
        return hold(quorate, name, Optional.of(shortestWait()));
    }

    /** Without {@code --}, an option after the name of the command may be meant for either program. */
    private void refuseAmbiguousOptions() {
        List<String> all = spec.commandLine().getParseResult().originalArgs();
        if (all.subList(0, all.size() - command.size()).contains("--")) {
            return;
        }
        for (String argument : command) {
            if (argument.startsWith("-")) {
                throw new ParameterException(
                        spec.commandLine(), "'" + argument + "' is ambiguous; write -- before the command to run");
            }
        }
    }
}
