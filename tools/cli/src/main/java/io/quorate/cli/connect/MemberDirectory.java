package io.quorate.cli.connect;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNullElse;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.internal.operator.OperatorClient;
import io.quorate.embedded.internal.operator.OperatorFile;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Finds the member that runs on a data directory, or says why there is none. It changes no file. */
record MemberDirectory(Path path) {

    private static final String SCHEME = "member:";

    /**
     * Returns the directory that a {@code member:} URI names, directly or through a member's properties.
     *
     * @throws IllegalArgumentException if it names neither, or this user may not read them
     */
    static MemberDirectory of(String uri) {
        String name = uri.substring(SCHEME.length());
        if (name.isBlank() || name.matches("(?s)//(?!/).*|.*\\?.*")) {
            throw new IllegalArgumentException("the URI of a member has no host and no parameters;"
                    + " write member:FILE for its properties, or member:DIRECTORY for its data");
        }
        Path given = Path.of(name).toAbsolutePath();
        try {
            return new MemberDirectory(
                    Files.readAttributes(given, BasicFileAttributes.class).isDirectory()
                            ? given
                            : MemberOptions.load(given).directory());
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(
                    printable(given + " does not exist; name a member's properties or its directory"), e);
        } catch (IOException e) {
            String reason = requireNonNullElse(e.getCause(), e) instanceof AccessDeniedException denied
                    ? mayNotRead(denied.getFile())
                    : e.getMessage() + ". The URI may also name the member's directory";
            throw new IllegalArgumentException(printable(reason), e);
        }
    }

    /**
     * Returns a client of the member's present run, which has just answered.
     *
     * @throws BackendUnavailableException if the member does not run, or this user may not reach it
     */
    OperatorClient connect() {
        try {
            OperatorClient client = new OperatorClient(OperatorFile.read(path));
            client.describe();
            return client;
        } catch (IOException e) {
            throw explain(e);
        }
    }

    BackendUnavailableException explain(IOException failure) {
        return switch (failure) {
            case AccessDeniedException _ ->
                unavailable(mayNotRead(path.resolve(OperatorFile.NAME).toString()), null);
            case NoSuchFileException _
            when !Files.exists(path.resolve("ensemble")) ->
                unavailable("no member has run on " + path + "; name the data directory of a running member", null);
            case NoSuchFileException _ ->
                unavailable(
                        "the member of " + path + " is not running; start it, or use another member's machine."
                                + " If it does run, it has operator.access=false, or its release lacks that port",
                        null);
            case OperatorFile.CopiedException _ ->
                unavailable(
                        "no member runs on " + path + ", which seems to be copied or restored;"
                                + " name the data directory of a running member",
                        null);
            case ConnectException _ ->
                unavailable(
                        "the member of " + path + " is not running on this machine; start it, or use another member's"
                                + " machine. For a member in a container, run the command in that container",
                        null);
            default -> unavailable("the member of " + path + " does not answer: " + failure.getMessage(), failure);
        };
    }

    private static String mayNotRead(String file) {
        return "the user " + System.getProperty("user.name") + " may not read " + file
                + "; run the command as the member's user";
    }

    private static BackendUnavailableException unavailable(String message, @Nullable Throwable cause) {
        return new BackendUnavailableException(printable(message), cause);
    }
}
