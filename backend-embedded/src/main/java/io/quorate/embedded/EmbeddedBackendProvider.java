package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendProvider;
import java.io.File;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Creates ensembles in this process from URIs, and one client of each.
 *
 * <ul>
 *   <li>{@code embedded:}, or {@code embedded:?members=3}: in memory, gone with the process
 *   <li>{@code embedded:/var/lib/app}, or {@code embedded:/var/lib/app?members=3}: durable, below a directory
 * </ul>
 *
 * <p>Without {@code members} there is one: it starts fastest, and further members in the same process help only against
 * faults that tests inject. The backend owns its ensemble: it starts with the first session and ends with
 * {@link Backend#close}.
 *
 * <p>A directory has one owner. A second backend for the same directory, in this process or another, fails with
 * {@link DataDirectoryException} as soon as it opens a session; clients that are to share an ensemble share an
 * {@link EmbeddedEnsemble}, and each has {@link EmbeddedEnsemble#backend()}.
 *
 * <p>{@code member:quorate.properties} starts one {@link EnsembleMember} of a quorum in several processes, from the
 * {@linkplain MemberOptions#load file} at that path. The member starts at once, and stops with {@link Backend#close}.
 */
@ForAuthors
public final class EmbeddedBackendProvider implements BackendProvider {

    private static final Logger log = EscapingLogger.of(EmbeddedBackendProvider.class);

    private static final String FORM = "; the form is embedded:[/directory][?members=N]";
    private static final String MEMBER_FORM = "; the form is member:FILE, as in member:/etc/app/quorate.properties";
    private static final String MEMBERS = "members=";

    /**
     * The character by which {@link URI} replaces bytes that are not UTF-8, so that several directories would become
     * one.
     */
    private static final char UNDECODABLE = '\uFFFD';

    /** For {@link java.util.ServiceLoader}. */
    public EmbeddedBackendProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("embedded", "member");
    }

    /**
     * Returns a client of a new ensemble, which is started with the first session, or of a member that runs.
     *
     * @throws IllegalArgumentException naming the URI, what is wrong with it, and the form
     */
    @Override
    public Backend create(URI uri) {
        if ("member".equalsIgnoreCase(uri.getScheme())) {
            return MemberBackend.start(propertiesFile(uri));
        }
        EnsembleOptions options = parse(uri);
        log.info(
                "The quorum of {} is private to this client. Clients in this process share one through EmbeddedEnsemble.backend();"
                        + " several processes need a member: URI, PostgreSQL or ZooKeeper",
                uri);
        return EmbeddedEnsemble.of(options).newOwner();
    }

    /** Returns the file that a {@code member:} URI names. A host or a parameter may hold a secret, so none is shown. */
    private static Path propertiesFile(URI uri) {
        String path = uri.getSchemeSpecificPart();
        if (path.isBlank() || path.equals("?")) {
            throw refused("the URI names no file" + MEMBER_FORM);
        }
        if (path.matches("(?s)//(?!/).*")) {
            throw refused("the URI of a member has no host: the addresses belong in its file" + MEMBER_FORM);
        }
        if (path.contains("?") || uri.getRawFragment() != null) {
            throw refused("the URI of a member has no parameters: the settings belong in its file" + MEMBER_FORM);
        }
        try {
            return Path.of(path);
        } catch (InvalidPathException e) {
            throw refused("the URI names no valid path (" + e.getReason() + ")" + MEMBER_FORM);
        }
    }

    static EnsembleOptions parse(URI uri) {
        return parse(uri, File.separatorChar == '\\');
    }

    static EnsembleOptions parse(URI uri, boolean isWindows) {
        try {
            return parts(isWindows ? withSlashBeforeDrive(uri) : uri);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(printable(uri + ": " + e.getMessage() + FORM), e);
        }
    }

    /** Turns {@code embedded:C:/data} into {@code embedded:/C:/data}, so that the drive is part of the URI's path. */
    private static URI withSlashBeforeDrive(URI uri) {
        String text = uri.toString();
        if (!text.matches("(?i)embedded:[a-z]:(/|%5C).*")) {
            return uri;
        }
        return URI.create(text.replaceFirst(":", ":/")
                .replaceAll("(?i)%5C", "/")
                .replace("[", "%5B")
                .replace("]", "%5D"));
    }

    private static EnsembleOptions parts(URI uri) {
        if (!"embedded".equalsIgnoreCase(uri.getScheme())) {
            throw refused("the scheme must be embedded");
        }
        if (uri.getRawFragment() != null) {
            throw refused("a fragment means nothing here");
        }
        if (uri.getRawAuthority() != null) {
            throw refused("an embedded ensemble has no host");
        }
        // Without a path the URI is opaque, and Java does not look for a query.
        String rest = uri.getRawSchemeSpecificPart();
        String query = uri.isOpaque() ? rest.substring(rest.indexOf('?') + 1) : uri.getRawQuery();
        if (uri.isOpaque() && !rest.startsWith("?")) {
            throw refused(
                    "the directory must be absolute, as in embedded:/var/lib/app or, on Windows, embedded:C:/data");
        }
        EnsembleOptions.Builder options = EnsembleOptions.builder(members(query == null ? "" : query));
        String path = uri.getPath();
        return path == null
                ? options.build()
                : options.directory(directory(path)).build();
    }

    private static Path directory(String path) {
        if (path.isEmpty()) {
            throw refused("the directory is empty");
        }
        if (path.contains(MEMBERS)) {
            throw refused("the parameter members follows a '?'");
        }
        if (path.indexOf(UNDECODABLE) >= 0) {
            throw refused("the percent escapes of the directory are not UTF-8");
        }
        try {
            // Unlike Path.of, File accepts the slash before a Windows drive, as in /C:/data.
            return new File(path).toPath();
        } catch (InvalidPathException e) {
            throw refused("the directory is not a valid path (" + e.getReason() + ")");
        }
    }

    private static int members(String query) {
        if (query.isEmpty()) {
            return 1;
        }
        if (!query.startsWith(MEMBERS) || query.contains("&")) {
            throw refused("the only parameter is members, once");
        }
        String number = query.substring(MEMBERS.length());
        if (!number.matches("[1-7]")) {
            throw refused("members must be a number from 1 to 7");
        }
        return Integer.parseInt(number);
    }

    private static IllegalArgumentException refused(String reason) {
        return new IllegalArgumentException(printable(reason));
    }
}
