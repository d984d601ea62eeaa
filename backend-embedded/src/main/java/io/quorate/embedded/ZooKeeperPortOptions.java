package io.quorate.embedded;

import static io.quorate.embedded.EnsembleOptions.check;
import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.embedded.internal.member.NodeRemovalDelays;
import io.quorate.embedded.internal.zookeeper.PortAccess;
import io.quorate.embedded.internal.zookeeper.PortSettings;
import io.quorate.internal.Durations;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * Configures a ZooKeeper port. Pass it to {@link EmbeddedEnsemble#openZooKeeperPort(ZooKeeperPortOptions, int...)} or
 * to {@link MemberOptions.Builder#zooKeeperOptions}.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
@Incubating
public final class ZooKeeperPortOptions {

    private static final int MIN_REQUEST_BYTES = 64;
    private static final Duration MAX_DELAY = Duration.ofDays(1);

    /** A user and the 20 bytes of a SHA-1 hash in Base64. */
    private static final Pattern DIGEST = Pattern.compile("[^:]+:[A-Za-z0-9+/]{27}=");

    private final int maxRequestBytes;
    private final boolean ownUserOnly;
    private final Optional<Set<String>> openPaths;
    private final Set<String> trustedSubjects;
    private final Optional<String> superSubject;
    private final Optional<String> superDigest;
    private final Duration containerRemovalDelay;
    private final Duration ttlRemovalDelay;
    private final Duration unusedContainerLifetime;

    private ZooKeeperPortOptions(Builder from) {
        this.maxRequestBytes = from.maxRequestBytes;
        check(
                maxRequestBytes >= MIN_REQUEST_BYTES && maxRequestBytes <= PortSettings.MAX_REQUEST_BYTES,
                "maxRequestBytes must be " + MIN_REQUEST_BYTES + " to " + PortSettings.MAX_REQUEST_BYTES + ", not "
                        + maxRequestBytes);
        this.ownUserOnly = from.ownUserOnly;
        this.openPaths = from.openPaths;
        for (String path : openPaths.orElse(Set.of())) {
            check(
                    PortAccess.canOpen(path),
                    "each of openPaths must be / or a child of it, such as /kafka, not \"" + path + "\"");
        }
        Set<String> subjects = new HashSet<>();
        for (String subject : from.trustedSubjects) {
            subjects.add(normalize("each of trustedSubjects", subject));
        }
        this.trustedSubjects = Set.copyOf(subjects);
        this.superSubject = from.superSubject.map(subject -> normalize("superSubject", subject));
        this.superDigest = from.superDigest;
        // The value may be a password that was given by mistake, so the message omits it.
        check(
                superDigest.isEmpty() || DIGEST.matcher(superDigest.get()).matches(),
                "superDigest must be USER:HASH, where HASH is the output of: printf %s USER:PASSWORD | openssl sha1 -binary | base64");
        this.containerRemovalDelay = checkDelay("containerRemovalDelay", from.containerRemovalDelay);
        this.ttlRemovalDelay = checkDelay("ttlRemovalDelay", from.ttlRemovalDelay);
        this.unusedContainerLifetime = checkDelay("unusedContainerLifetime", from.unusedContainerLifetime);
    }

    /** Returns a subject in the form in which the port reads it from a certificate. */
    private static String normalize(String option, String subject) {
        String error =
                option + " must be the subject of a certificate, such as CN=shop,O=Example, not \"" + subject + "\"";
        check(!subject.isBlank(), error);
        try {
            return new X500Principal(subject).getName();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(printable(error), e);
        }
    }

    private static Duration checkDelay(String option, Duration delay) {
        check(
                !delay.isNegative() && delay.compareTo(MAX_DELAY) <= 0,
                option + " must be 0 to 1 day, not " + BackendText.format(delay));
        return delay;
    }

    /** Returns the default options. */
    public static ZooKeeperPortOptions defaults() {
        return builder().build();
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        Builder builder = builder();
        builder.maxRequestBytes = maxRequestBytes;
        builder.ownUserOnly = ownUserOnly;
        builder.openPaths = openPaths;
        builder.trustedSubjects = trustedSubjects;
        builder.superSubject = superSubject;
        builder.superDigest = superDigest;
        builder.containerRemovalDelay = containerRemovalDelay;
        builder.ttlRemovalDelay = ttlRemovalDelay;
        builder.unusedContainerLifetime = unusedContainerLifetime;
        return builder;
    }

    /** Returns the value of {@link Builder#maxRequestBytes}. */
    public int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Returns the value of {@link Builder#ownUserOnly}. */
    public boolean ownUserOnly() {
        return ownUserOnly;
    }

    /** Returns the value of {@link Builder#openPaths}. */
    public Optional<Set<String>> openPaths() {
        return openPaths;
    }

    /** Returns the value of {@link Builder#trustedSubjects}. */
    public Set<String> trustedSubjects() {
        return trustedSubjects;
    }

    /** Returns the value of {@link Builder#superSubject}. */
    public Optional<String> superSubject() {
        return superSubject;
    }

    /** Returns the value of {@link Builder#containerRemovalDelay}. */
    public Duration containerRemovalDelay() {
        return containerRemovalDelay;
    }

    /** Returns the value of {@link Builder#ttlRemovalDelay}. */
    public Duration ttlRemovalDelay() {
        return ttlRemovalDelay;
    }

    /** Returns the value of {@link Builder#unusedContainerLifetime}. */
    public Duration unusedContainerLifetime() {
        return unusedContainerLifetime;
    }

    NodeRemovalDelays removalDelays() {
        return new NodeRemovalDelays(containerRemovalDelay, ttlRemovalDelay, unusedContainerLifetime);
    }

    /** Returns the options in the form that the port's classes read. */
    PortSettings settings() {
        return new PortSettings(
                maxRequestBytes,
                new PortAccess(openPaths, trustedSubjects, superSubject, superDigest),
                ownUserOnly,
                false);
    }

    /** Returns the options without the digest of the super user. */
    @Override
    public String toString() {
        return "ZooKeeperPortOptions[maxRequestBytes=" + maxRequestBytes
                + ", ownUserOnly=" + ownUserOnly
                + ", openPaths=" + openPaths
                + ", trustedSubjects=" + trustedSubjects
                + ", superSubject=" + superSubject
                + ", superDigest=" + superDigest.map(unused -> "hidden")
                + ", containerRemovalDelay=" + Durations.format(containerRemovalDelay)
                + ", ttlRemovalDelay=" + Durations.format(ttlRemovalDelay)
                + ", unusedContainerLifetime=" + Durations.format(unusedContainerLifetime) + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int maxRequestBytes = PortSettings.DEFAULT.maxRequestBytes();
        private boolean ownUserOnly;
        private Optional<Set<String>> openPaths = Optional.empty();
        private Set<String> trustedSubjects = Set.of();
        private Optional<String> superSubject = Optional.empty();
        private Optional<String> superDigest = Optional.empty();
        private Duration containerRemovalDelay = NodeRemovalDelays.DEFAULT.container();
        private Duration ttlRemovalDelay = NodeRemovalDelays.DEFAULT.ttl();
        private Duration unusedContainerLifetime = NodeRemovalDelays.DEFAULT.unusedContainer();

        private Builder() {}

        /**
         * Sets the size of the largest request in bytes, and so of the largest value, as {@code jute.maxbuffer} does in
         * ZooKeeper; 64 to 1,048,575, which is the default. The port closes a connection that sends a larger request.
         */
        public Builder maxRequestBytes(int value) {
            this.maxRequestBytes = value;
            return this;
        }

        /**
         * Sets whether a port on the loopback interface admits only the processes of this process's user and of root;
         * false by default. The port closes each other connection, and logs a warning at most once a minute.
         *
         * <p>This needs the table of sockets that Linux keeps in {@code /proc}. It has no effect on other systems, or
         * on a port with TLS.
         */
        public Builder ownUserOnly(boolean value) {
            this.ownUserOnly = value;
            return this;
        }

        /**
         * Sets the subtrees that every client may use, as far as the access lists of the nodes permit. Each path is a
         * child of the root, such as {@code /kafka}, or {@code /} for the whole tree. For any other node, a client gets
         * <i>NoAuth</i> unless it is {@linkplain #trustedSubjects trusted} or the super user.
         *
         * <p>By default, the whole tree is open on the loopback interface, and nothing is open on a port with TLS. The
         * nodes of the clients in the members' processes have no access lists, so do not open their namespaces.
         */
        public Builder openPaths(Collection<String> value) {
            this.openPaths = Optional.of(Set.copyOf(value));
            return this;
        }

        /**
         * Sets the subjects of the certificates whose clients may use the whole tree, such as
         * {@code CN=shop,O=Example}. These clients can share recipes with those in the members' processes. Access lists
         * still bind them. By default there are none.
         */
        public Builder trustedSubjects(Collection<String> value) {
            this.trustedSubjects = Set.copyOf(value);
            return this;
        }

        /**
         * Sets the subject of the certificate of the super user, who may do everything with every node, whatever its
         * access list says. By default there is none.
         */
        public Builder superSubject(String value) {
            this.superSubject = Optional.of(value);
            return this;
        }

        /**
         * Lets a client become the super user by the scheme {@code digest}. The value has the form of ZooKeeper's
         * {@code superDigest}: the user, a colon, and the SHA-1 hash of {@code user:password} in Base64. No method
         * returns it, and no message contains it. By default there is none.
         */
        public Builder superDigest(String value) {
            this.superDigest = Optional.of(value);
            return this;
        }

        /**
         * Sets how long a container stays after it has lost its last child; 0 to 1 day, 1.5 seconds by default. The
         * leader removes it within twice this time. The delay also holds for the empty queues of recipes. The value of
         * the member that leads counts, so give all members the same.
         */
        public Builder containerRemovalDelay(Duration value) {
            this.containerRemovalDelay = value;
            return this;
        }

        /**
         * Sets how long a node stays after its time to live has passed; 0 to 1 day, 0 by default. The value of the
         * member that leads counts, so give all members the same.
         */
        public Builder ttlRemovalDelay(Duration value) {
            this.ttlRemovalDelay = value;
            return this;
        }

        /**
         * Sets how long a container that never had a child stays after its last change, as ZooKeeper's
         * {@code znode.container.maxNeverUsedIntervalMs} does; 0 to 1 day. With 0, the default, such a container stays
         * until a client deletes it. The value of the member that leads counts, so give all members the same.
         */
        public Builder unusedContainerLifetime(Duration value) {
            this.unusedContainerLifetime = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public ZooKeeperPortOptions build() {
            return new ZooKeeperPortOptions(this);
        }
    }
}
