package io.quorate.cli.connect;

import io.quorate.internal.PlainText;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.ZooKeeperOptions.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The TLS files and the password for one backend. An option overrides its variable, and an empty variable is unset. */
public final class Credentials {

    /** The options for the backend of {@code --uri}. */
    static final class OfSource {

        @Option(
                names = "--tls-dir",
                scope = ScopeType.INHERIT,
                paramLabel = "DIR",
                description = {
                    "A directory with tls.crt, tls.key and ca.crt, for zookeeper://.",
                    "The default is QUORATE_CLI_TLS_DIR."
                })
        private @Nullable Path directory;

        @Option(
                names = "--tls-cert",
                scope = ScopeType.INHERIT,
                paramLabel = "FILE",
                description = {"The client's certificate and its chain, in PEM.", "The default is QUORATE_CLI_TLS_CERT."
                })
        private @Nullable Path certificate;

        @Option(
                names = "--tls-key",
                scope = ScopeType.INHERIT,
                paramLabel = "FILE",
                description = {
                    "The client's private key, in PEM without a password.",
                    "The default is QUORATE_CLI_TLS_KEY."
                })
        private @Nullable Path key;

        @Option(
                names = "--tls-ca",
                scope = ScopeType.INHERIT,
                paramLabel = "FILE",
                description = {"The trusted authorities, in PEM.", "The default is QUORATE_CLI_TLS_CA."})
        private @Nullable Path authorities;

        @Option(
                names = "--digest-file",
                scope = ScopeType.INHERIT,
                paramLabel = "FILE",
                description = {
                    "A file with user:password, for zookeeper://.",
                    "The default is QUORATE_CLI_DIGEST_FILE, or the text in QUORATE_CLI_DIGEST."
                })
        private @Nullable Path digestFile;

        Credentials with(Map<String, String> environment) {
            return new Credentials("", environment, new Paths(directory, certificate, key, authorities, digestFile));
        }
    }

    /** The options for the target of a move. It inherits none, so that it never receives the source's password. */
    public static final class OfTarget {

        @Option(
                names = "--to-tls-dir",
                paramLabel = "DIR",
                description = {"As --tls-dir, for the new backend.", "The default is QUORATE_CLI_TO_TLS_DIR."})
        private @Nullable Path directory;

        @Option(
                names = "--to-tls-cert",
                paramLabel = "FILE",
                description = {"As --tls-cert, for the new backend.", "The default is QUORATE_CLI_TO_TLS_CERT."})
        private @Nullable Path certificate;

        @Option(
                names = "--to-tls-key",
                paramLabel = "FILE",
                description = {"As --tls-key, for the new backend.", "The default is QUORATE_CLI_TO_TLS_KEY."})
        private @Nullable Path key;

        @Option(
                names = "--to-tls-ca",
                paramLabel = "FILE",
                description = {"As --tls-ca, for the new backend.", "The default is QUORATE_CLI_TO_TLS_CA."})
        private @Nullable Path authorities;

        @Option(
                names = "--to-digest-file",
                paramLabel = "FILE",
                description = {
                    "As --digest-file, for the new backend.",
                    "The default is QUORATE_CLI_TO_DIGEST_FILE, or the text in QUORATE_CLI_TO_DIGEST."
                })
        private @Nullable Path digestFile;

        public Credentials with(Map<String, String> environment) {
            return new Credentials("to-", environment, new Paths(directory, certificate, key, authorities, digestFile));
        }
    }

    private record Paths(
            @Nullable Path directory,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path authorities,
            @Nullable Path digestFile) {}

    private final String prefix;
    private final Map<String, String> environment;
    private final Optional<Path> certificate;
    private final Optional<Path> key;
    private final Optional<Path> authorities;
    private final Optional<Path> digestFile;
    private final boolean hasOption;
    private boolean hasTrailingSpace;

    private Credentials(String prefix, Map<String, String> environment, Paths given) {
        this.prefix = prefix;
        this.environment = environment;
        this.hasOption = !given.equals(new Paths(null, null, null, null, null));
        this.certificate = tlsFile(given.certificate(), given.directory(), "tls-cert", "tls.crt");
        this.key = tlsFile(given.key(), given.directory(), "tls-key", "tls.key");
        this.authorities = tlsFile(given.authorities(), given.directory(), "tls-ca", "ca.crt");
        this.digestFile = Optional.ofNullable(given.digestFile())
                .or(() -> value("digest-file").map(Path::of));
    }

    private Optional<Path> tlsFile(@Nullable Path file, @Nullable Path directory, String option, String name) {
        return Optional.ofNullable(file)
                .or(() -> Optional.ofNullable(directory).map(given -> given.resolve(name)))
                .or(() -> value(option).map(Path::of))
                .or(() -> value("tls-dir").map(given -> Path.of(given, name)));
    }

    private Optional<String> value(String option) {
        return Optional.ofNullable(environment.get(variable(option))).filter(text -> !text.isEmpty());
    }

    private String variable(String option) {
        return "QUORATE_CLI_" + (prefix + option).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the name of an option and of its variable, for messages. */
    String nameOf(String option) {
        return "--" + prefix + option + " (" + variable(option) + ")";
    }

    public boolean isEmpty() {
        return !hasTls() && digestFile.isEmpty() && value("digest").isEmpty();
    }

    /** Returns whether the command line has any of these options, whatever the environment contains. */
    boolean hasOption() {
        return hasOption;
    }

    boolean hasTls() {
        return certificate.isPresent() || key.isPresent() || authorities.isPresent();
    }

    /** Reads the TLS files. The caller closes the result. */
    ClientTls readTls() {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("set both " + nameOf("tls-cert") + " and " + nameOf("tls-key"));
        }
        Path trusted = authorities.orElseThrow(
                () -> new IllegalArgumentException("name the trusted authorities with " + nameOf("tls-ca")));
        return certificate.isPresent()
                ? ClientTls.mutual(trusted, certificate.get(), key.orElseThrow())
                : ClientTls.anonymous(trusted);
    }

    /** Reads the user and the password, if there are any. */
    Authentication readAuthentication() {
        Optional<String> given =
                digestFile.map(this::readDigest).or(() -> value("digest").map(PlainText::withoutMark));
        if (given.isEmpty()) {
            return new Authentication.None();
        }
        String text = given.get().replaceFirst("[\r\n]\\s*\\z", "");
        if (!text.matches("[^:\r\n\\x00]+:[^\r\n\\x00]+")) {
            throw new IllegalArgumentException(
                    digestSource() + " must contain one line of the form user:password, in UTF-8");
        }
        hasTrailingSpace = !text.equals(text.stripTrailing());
        int colon = text.indexOf(':');
        return new Authentication.Digest(text.substring(0, colon), Secret.of(text.substring(colon + 1)));
    }

    /** Returns a possible cause of a denied access, after {@link #readAuthentication} has read the password. */
    Optional<String> loginAdvice() {
        return hasTrailingSpace
                ? Optional.of("the password in " + digestSource() + " ends with a space or a tab, which counts as a"
                        + " part of it; remove it if that is a mistake")
                : Optional.empty();
    }

    private String digestSource() {
        return digestFile.isPresent() ? "the file of " + nameOf("digest-file") : variable("digest");
    }

    private String readDigest(Path file) {
        try {
            return PlainText.decode(Files.readAllBytes(file));
        } catch (IOException | IllegalArgumentException e) {
            // The message leaves out the path, which may be a password that was passed by mistake.
            throw new IllegalArgumentException(nameOf("digest-file") + " must name a readable file in UTF-8", e);
        }
    }
}
