package io.quorate.spi;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Quorate;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates a backend from a URI. The backend's artifact must be on the class path or the module path.
 *
 * <p>Usually, you call {@link Quorate#open(String)} instead. Use this class if you want to wrap the backend before you
 * open a client, for example in a {@link io.quorate.breaker.guard.GuardedBackend}.
 */
public final class Backends {

    private static final String EXAMPLE = "zookeeper://host1:2181,host2:2181/namespace";

    private static final String MEMBER = "member:";

    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:");

    private static final Pattern HOST_AND_PORT = Pattern.compile("[^:/]+:[0-9]+([,/?]|$)");

    private static final Pattern SEVERAL_HOSTS = Pattern.compile("[^:/]+://[^/?#,]*,[^/?#]*");

    /** The providers of Quorate's own backends, by scheme. Only an error message needs them. */
    private static final Map<String, String> OWN_PROVIDERS = Map.of(
            "postgresql", "io.quorate.postgres.PostgresBackendProvider",
            "postgres", "io.quorate.postgres.PostgresBackendProvider",
            "zookeeper", "io.quorate.remote.ZooKeeperBackendProvider",
            "embedded", "io.quorate.embedded.EmbeddedBackendProvider",
            "member", "io.quorate.embedded.EmbeddedBackendProvider");

    private static final String MERGE = "merge the service files: in Maven Shade with the ServicesResourceTransformer,"
            + " in Gradle Shadow with mergeServiceFiles() and duplicatesStrategy INCLUDE";

    private Backends() {}

    /**
     * Creates the backend that a URI names. You must close the backend yourself.
     *
     * <p>This call starts no thread and opens no connection, except with a {@code member:} URI. Such a URI starts a
     * quorum member at once. If the member cannot start, this method throws the same exceptions as
     * {@link Quorate.Builder#openLazily(String)}.
     *
     * @throws IllegalArgumentException if the URI is malformed or no backend for its scheme is on the class path or the
     *     module path
     */
    public static Backend create(String uri) {
        URI parsed = parse(uri);
        String scheme = parsed.getScheme();
        List<BackendProvider> others = new ArrayList<>();
        for (ClassLoader loader : loaders()) {
            for (BackendProvider provider : ServiceLoader.load(BackendProvider.class, loader)) {
                if (provider.schemes().contains(scheme.toLowerCase(Locale.ROOT))) {
                    return provider.create(parsed);
                }
                others.add(provider);
            }
        }
        throw unknown(scheme, others);
    }

    /**
     * Returns whether a URI has the scheme {@code member:}. Its backend starts a member of a quorum, which takes a data
     * directory and a port. A tool that only wants to connect refuses such a URI.
     */
    @ForAuthors
    public static boolean startsMember(String uri) {
        return uri.regionMatches(true, 0, MEMBER, 0, MEMBER.length());
    }

    /**
     * Returns the loader of this library, and then that of the thread. The thread alone is not enough: in an executable
     * jar the threads of the common pool do not know the application, and in an application server they may know
     * another one.
     */
    private static List<@Nullable ClassLoader> loaders() {
        return Arrays.asList(
                Backends.class.getClassLoader(), Thread.currentThread().getContextClassLoader());
    }

    private static boolean hasClass(String name) {
        String file = name.replace('.', '/') + ".class";
        return loaders().stream().anyMatch(loader -> loader != null && loader.getResource(file) != null);
    }

    /** Reads a URI. A malformed one may contain a password, so neither the message nor the cause repeats it. */
    private static URI parse(String uri) {
        requireNonNull(uri, "uri");
        if (startsMember(uri)) {
            return memberUri(uri.substring(MEMBER.length()));
        }
        // A connect string, such as localhost:2181, would pass for a URI with a scheme.
        if (!SCHEME.matcher(uri).lookingAt() || HOST_AND_PORT.matcher(uri).lookingAt()) {
            throw new IllegalArgumentException(
                    "a backend URI begins with a scheme, as in " + EXAMPLE + " or embedded:");
        }
        if (uri.startsWith("jdbc:")) {
            throw new IllegalArgumentException(
                    "a backend URI is not a JDBC URL; write postgresql://user@host:5432/database");
        }
        // The name of a directory may have spaces, and on Windows a drive and backslashes.
        String escaped = uri.matches("(?i)embedded:/.*") ? uri.replace(" ", "%20") : withEscapedBrackets(uri);
        if (uri.matches("(?i)embedded:/?[a-z]:.*")) {
            escaped = uri.replace(" ", "%20").replace("\\", "%5C");
        }
        try {
            // A scheme alone, as in embedded:, is no URI; with an empty query it is one.
            return new URI(uri.endsWith(":") ? escaped + "?" : escaped);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(printable("not a URI (" + e.getReason() + " at index " + e.getIndex()
                    + "); a backend URI reads like " + EXAMPLE + " or embedded:"));
        }
    }

    /** Escapes the whole path, so that {@code "member:" + path} works with spaces, percent signs and backslashes. */
    private static URI memberUri(String path) {
        String escaped = URLEncoder.encode(path, StandardCharsets.UTF_8).replace("+", "%20");
        return URI.create(MEMBER + (escaped.isEmpty() ? "?" : escaped));
    }

    /** {@link URI} accepts the brackets of an IPv6 address only if that is the only host. */
    private static String withEscapedBrackets(String uri) {
        Matcher hosts = SEVERAL_HOSTS.matcher(uri);
        if (!hosts.lookingAt()) {
            return uri;
        }
        return hosts.group().replace("[", "%5B").replace("]", "%5D") + uri.substring(hosts.end());
    }

    private static IllegalArgumentException unknown(String scheme, List<BackendProvider> providers) {
        String own = OWN_PROVIDERS.get(scheme.toLowerCase(Locale.ROOT));
        if (own != null && hasClass(own)) {
            return new IllegalArgumentException("the backend for the scheme '" + scheme + "' is on the class path, but"
                    + " META-INF/services/" + BackendProvider.class.getName() + " does not list " + own
                    + ". When you build a fat jar, " + MERGE);
        }
        List<String> known = providers.stream()
                .flatMap(provider -> provider.schemes().stream())
                .distinct()
                .sorted()
                .toList();
        return new IllegalArgumentException(printable("no backend for the scheme '" + scheme
                + "' is on the class path; present: " + (known.isEmpty() ? "none" : String.join(", ", known))
                + ". Add io.quorate:quorate-backend-postgres for postgresql://, io.quorate:quorate-backend-remote for"
                + " zookeeper://, or io.quorate:quorate-backend-embedded for member: and embedded:"
                + (own == null ? ". If a fat jar contains another backend, " + MERGE : "")));
    }
}
