package io.quorate.cli.output;

import io.quorate.Quorate;
import io.quorate.internal.Printable;
import io.quorate.spi.kit.Blocking;
import io.quorate.spi.kit.IsolatedThread;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Reports on standard error where a command acts, what it has replaced, and how far it had come at a signal.
 * Thread-safe.
 */
public final class Notices implements AutoCloseable {

    /** The options that a suggested command needs to reach the same place. */
    private static final Pattern LOCATING = Pattern.compile("--(uri|namespace|config|digest-file|tls-.*)");

    private static final Pattern WITH_PASSWORD = Pattern.compile("(?i)password=|//[^/]*:[^/]*@");

    private final PrintWriter err;
    private final List<String> locatingOptions = new ArrayList<>();
    private final Thread onSignal = new IsolatedThread(this::interrupted, "quorate-interrupted");

    /** The backend and namespace, until {@link #sayPlace} has printed them. */
    private @Nullable String unsaidPlace;

    private boolean hasPlace;

    /**
     * The progress of a change, which the shutdown hook prints at a signal; null for a command that changes nothing.
     */
    private @Nullable String state;

    private @Nullable Quorate client;
    private boolean isInterrupted;

    public Notices(PrintWriter err, ParseResult parsed) {
        this.err = err;
        for (CommandLine line : parsed.asCommandLineList()) {
            for (OptionSpec option : line.getParseResult().matchedOptions()) {
                if (LOCATING.matcher(option.longestName()).matches()) {
                    String value = String.valueOf(option.<Object>getValue());
                    locatingOptions.add(option.longestName());
                    locatingOptions.add(WITH_PASSWORD.matcher(value).find() ? option.paramLabel() : value);
                }
            }
        }
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    /** Records the place for {@link #sayPlace}. Only the first call counts. */
    public synchronized void setPlace(String place) {
        if (!hasPlace) {
            hasPlace = true;
            unsaidPlace = place;
        }
    }

    /** Prints the place, once. */
    public synchronized void sayPlace() {
        if (unsaidPlace != null) {
            say("using " + unsaidPlace);
            unsaidPlace = null;
        }
    }

    public void say(String line) {
        err.println("quorate: " + Output.escaped(line));
        err.flush();
    }

    /** Called before a changing command connects. */
    public synchronized void preparing() {
        state = "nothing was changed. Run the command again";
    }

    /** Lets a signal close the client, so that its requests do not stay for a session timeout. */
    public synchronized void closeOnSignal(Quorate quorate) {
        client = quorate;
    }

    /**
     * Called right before the change is sent.
     *
     * @param check the arguments of the command that shows whether it has happened
     * @throws InterruptedException if a signal has arrived, so that the change must not be sent
     */
    public synchronized void changing(Object... check) throws InterruptedException {
        if (isInterrupted) {
            throw new InterruptedException();
        }
        state = "the change may have happened. To check: " + command(check);
    }

    /** Prints the former state, and the command that restores it if there is one. */
    public synchronized void changed(String before, Object... undo) {
        state = "the change is complete";
        say(before);
        say(undo.length == 0 ? "no command undoes this" : "to undo: " + command(undo));
    }

    /** Returns a command for the same place, which the operator can paste into a shell. */
    public String command(Object... arguments) {
        return Stream.concat(Stream.of(arguments).map(String::valueOf), locatingOptions.stream())
                .map(Notices::quoted)
                .collect(Collectors.joining(" ", "quorate ", ""));
    }

    /** Quotes a word for a shell, if it needs that. */
    public static String quoted(String word) {
        if (!Printable.isPrintable(word)) {
            // A shell would take the escapes of messages literally, and the command would act on another name.
            StringBuilder text = new StringBuilder("$'");
            for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
                boolean isPlain = each >= ' ' && each <= '~' && each != '\'' && each != '\\';
                text.append(isPlain ? Character.toString(each) : "\\%03o".formatted(each & 0xff));
            }
            return text.append('\'').toString();
        }
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private synchronized void interrupted() {
        isInterrupted = true;
        if (state != null) {
            say("interrupted; " + state);
        }
        if (client != null) {
            try {
                Blocking.get(client.closeAsync(), 1, TimeUnit.SECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                // The process exits anyway, and the session then expires.
            }
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException e) {
            // The hook is running.
        }
    }
}
