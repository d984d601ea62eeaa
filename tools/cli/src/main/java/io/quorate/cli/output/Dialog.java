package io.quorate.cli.output;

import io.quorate.backup.Progress;
import io.quorate.internal.PlainText;
import io.quorate.spi.kit.IsolatedThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A picocli mixin that shows the progress of a long command, and asks before data is lost. Not thread-safe. */
public final class Dialog {

    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(names = "--yes", description = "Accepts each loss of data instead of asking.")
    private boolean yes;

    private final BufferedReader answers =
            new BufferedReader(new InputStreamReader(System.in, TerminalCharset.of("stdin")));
    private Progress.@Nullable Phase lastPhase;
    private long lastReport;

    /** Names a loss, and returns whether the operator accepts it. */
    public boolean confirm(String loss) {
        if (yes) {
            say("accepted with --yes: " + loss);
            return true;
        }
        say("If you continue, " + loss + ". Type yes to continue:");
        Optional<String> answer = readAnswer();
        if (answer.isEmpty() && !Thread.currentThread().isInterrupted()) {
            say("There is no answer. In a script, give --yes.");
        }
        return answer.filter("yes"::equalsIgnoreCase).isPresent();
    }

    /** Names a likely mistake, and returns whether the operator types a word. {@code --yes} refuses without asking. */
    public boolean confirmByWord(String finding, String word) {
        if (yes) {
            return false;
        }
        say("This looks wrong: " + finding + ". Type " + word + " to continue:");
        return readAnswer().filter(word::equals).isPresent();
    }

    /** Reads a line on another thread, so that an interrupt ends the wait. The interrupt is kept. */
    private Optional<String> readAnswer() {
        FutureTask<Optional<String>> line = new FutureTask<>(() -> Optional.ofNullable(answers.readLine()));
        Thread reader = new IsolatedThread(line, "quorate-answer");
        reader.start();
        try {
            return line.get().map(PlainText::withoutMark).map(String::strip);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new UncheckedIOException("the answer cannot be read; give --yes", new IOException(e.getCause()));
        }
    }

    /** Prints a line for each new phase, and one every two seconds. */
    public void report(Progress progress) {
        long now = System.nanoTime();
        boolean isComplete = progress.total() > 0 && progress.done() == progress.total();
        if (progress.phase() == lastPhase && !isComplete && now - lastReport < REPORT_INTERVAL_NANOS) {
            return;
        }
        lastPhase = progress.phase();
        lastReport = now;
        String count = progress.done() + (progress.total() == 0 ? "" : " of " + progress.total());
        say(
                switch (progress.phase()) {
                    case READING -> "reading entries: " + count;
                    case SAVING -> "saving entries: " + count;
                    case WAITING_FOR_HOLDERS -> "waiting for clients to release their leases: " + count;
                    case DELETING -> "deleted " + count + " entries";
                    case RESTORING -> "wrote " + count + " entries";
                    case WAITING_FOR_OLD_SESSIONS ->
                        "waiting for the old leases to end (Ctrl-C cancels; see --clients-stopped): " + count + " s";
                });
    }

    public void say(String line) {
        PrintWriter messages = spec.commandLine().getErr();
        messages.println(Output.escaped(line));
        messages.flush();
    }
}
