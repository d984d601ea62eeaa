package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Session;
import java.io.BufferedReader;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Runs a command in a process whose first write never gets an answer, so that a test can interrupt it there. */
final class StalledCommand {

    private StalledCommand() {}

    public static void main(String[] arguments) {
        System.exit(QuorateCommand.commandLine(
                        (builder, uri) -> builder.open(stalling(Backend.class, Backends.create(uri))))
                .execute(arguments));
    }

    private static <T> T stalling(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    if (Set.of("commit", "enqueue", "enqueueAll", "endSession").contains(method.getName())) {
                        System.err.println("stalled");
                        return new CompletableFuture<>();
                    }
                    Object result = method.invoke(real, given);
                    return method.getName().equals("open")
                            ? ((CompletableFuture<?>) result)
                                    .thenApply(session -> stalling(Session.class, (Session) session))
                            : result;
                }));
    }

    /** Starts a command, sends it SIGINT when it stalls, and returns its output. */
    static String interrupt(String command) throws Exception {
        return interrupt(command, "stalled", 130);
    }

    /** Sends SIGINT when the command has printed a text, and expects an exit status. */
    static String interrupt(String command, String text, int status) throws Exception {
        Process process =
                Commands.start("-Dorg.slf4j.simpleLogger.defaultLogLevel=off", StalledCommand.class, (Object[])
                        command.split(" ", -1));
        try (BufferedReader output = process.inputReader()) {
            String before =
                    output.lines().takeWhile(line -> !line.contains(text)).collect(Collectors.joining("\n"));
            new ProcessBuilder("sh", "-c", "kill -s INT " + process.pid())
                    .start()
                    .waitFor();
            String printed = before + "\n" + output.lines().collect(Collectors.joining("\n"));
            assertThat(process.waitFor()).as("%s", printed).isEqualTo(status);
            return printed;
        } finally {
            process.destroyForcibly();
        }
    }
}
