package io.quorate.embedded;

import static io.quorate.embedded.EnsembleOptions.check;

import io.quorate.Incubating;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.internal.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The immutable options of an {@link EnsembleMember}. Read them from a {@linkplain #load file} or from
 * {@linkplain #from environment variables}, or use a {@linkplain #builder builder}.
 *
 * <pre>{@code
 * MemberOptions options = MemberOptions.load(Path.of("quorate.properties"));
 * EnsembleMember member = EnsembleMember.of(options).start();
 * }</pre>
 *
 * <p>All members must have the same cluster name, list of members and kind of security. Each member has its own id and
 * directory, and may have its own address to listen on.
 */
public final class MemberOptions {

    static final int MAX_PORT = 65_535;

    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final String cluster;
    private final int id;
    private final Map<Integer, String> members;
    private final Optional<String> bind;
    private final Path directory;
    private final boolean bootstrap;
    private final MemberSecurity security;
    private final boolean allowInsecureNetwork;
    private final boolean operatorAccess;
    private final OptionalInt zooKeeperPort;
    private final Optional<String> zooKeeperTlsAddress;
    private final ZooKeeperPortOptions zooKeeperOptions;

    private final Optional<BackupSchedule> backups;
    private final Optional<MemberAddressPattern> pattern;
    private final EnsembleOptions common;

    private MemberOptions(Builder from) {
        this.cluster = from.cluster;
        this.id = from.id;
        this.members = Map.copyOf(from.members);
        this.bind = from.bind;
        this.directory = from.directory;
        this.bootstrap = from.bootstrap;
        this.security = from.security;
        this.allowInsecureNetwork = from.allowInsecureNetwork;
        this.operatorAccess = from.operatorAccess;
        this.zooKeeperPort = from.zooKeeperPort;
        this.zooKeeperTlsAddress = from.zooKeeperTlsAddress;
        this.zooKeeperOptions = Objects.requireNonNull(from.zooKeeperOptions, "zooKeeperOptions");
        this.backups = from.backups;
        this.pattern = from.pattern;
        this.common = from.common
                .members(Math.min(members.size(), ZabConfig.MAX_VOTERS))
                .directory(directory)
                .build();
        Objects.requireNonNull(security, "security");
        check(
                CLUSTER.matcher(cluster).matches(),
                "cluster must be 1 to 64 letters, digits, dots, dashes or underscores, not \"" + cluster + "\"");
        checkMembers();
        check(
                !bootstrap || id <= ZabConfig.MAX_VOTERS,
                "member " + id + " cannot begin a new cluster: remove bootstrap, or choose an id up to "
                        + ZabConfig.MAX_VOTERS);
        backups.ifPresent(schedule -> check(
                !schedule.directory()
                        .toAbsolutePath()
                        .normalize()
                        .startsWith(directory.toAbsolutePath().normalize()),
                "backups in " + schedule.directory() + " would be lost with the data; choose a directory outside of "
                        + directory));
        bind.ifPresent(PeerAddress::parse);
        zooKeeperPort.ifPresent(port ->
                check(port >= 0 && port <= MAX_PORT, "zooKeeperPort must be 0 to " + MAX_PORT + ", not " + port));
        zooKeeperTlsAddress.ifPresent(address -> {
            PeerAddress.parse(address);
            check(
                    security instanceof MemberSecurity.MutualTls,
                    "ZooKeeper clients of other machines need TLS: configure certificates for the member, which are tls.certificate and"
                            + " the other tls lines of its file, or listen on the loopback interface with zookeeper.port");
            check(zooKeeperPort.isEmpty(), "set either zooKeeperPort or zooKeeperTlsAddress, not both");
        });
        if (security instanceof MemberSecurity.MutualTls tls) {
            check(
                    tls.principals().keySet().equals(members.keySet()),
                    "each of the members " + ids(members.keySet()) + " needs a principal, and no other id; there are"
                            + " principals of " + ids(tls.principals().keySet()));
            check(
                    pattern.isPresent()
                            || tls.principals().values().stream().distinct().count() == members.size(),
                    "no two members may share a principal, or each could take the other's place");
        }
    }

    /**
     * Returns a builder with the required options. For each parameter, see the {@link Builder} method of the same name.
     * By default, the member listens on its address in {@code members}, and is not allowed to
     * {@linkplain Builder#bootstrap form a new cluster}.
     */
    public static Builder builder(
            String cluster, int id, Map<Integer, String> members, Path directory, MemberSecurity security) {
        return new Builder(cluster, id, members, directory, security, EnsembleOptions.builder(members.size()));
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder(cluster, id, members, directory, security, common.toBuilder());
        builder.bind = bind;
        builder.bootstrap = bootstrap;
        builder.allowInsecureNetwork = allowInsecureNetwork;
        builder.operatorAccess = operatorAccess;
        builder.zooKeeperPort = zooKeeperPort;
        builder.zooKeeperTlsAddress = zooKeeperTlsAddress;
        builder.zooKeeperOptions = zooKeeperOptions;
        builder.backups = backups;
        builder.pattern = pattern;
        return builder;
    }

    /** Returns the value of {@link Builder#cluster}. */
    public String cluster() {
        return cluster;
    }

    /** Returns the value of {@link Builder#id}. */
    public int id() {
        return id;
    }

    /** Returns the value of {@link Builder#members}. */
    public Map<Integer, String> members() {
        return members;
    }

    /** Returns the value of {@link Builder#bind}. */
    public Optional<String> bind() {
        return bind;
    }

    /** Returns the value of {@link Builder#directory}. */
    public Path directory() {
        return directory;
    }

    /** Returns the value of {@link Builder#bootstrap}. */
    public boolean bootstrap() {
        return bootstrap;
    }

    /** Returns the value of {@link Builder#security}. */
    public MemberSecurity security() {
        return security;
    }

    /** Returns the value of {@link Builder#allowInsecureNetwork}. */
    public boolean allowInsecureNetwork() {
        return allowInsecureNetwork;
    }

    /** Returns the value of {@link Builder#operatorAccess}. */
    public boolean operatorAccess() {
        return operatorAccess;
    }

    /** Returns the value of {@link Builder#zooKeeperPort}. */
    @Incubating
    public OptionalInt zooKeeperPort() {
        return zooKeeperPort;
    }

    /** Returns the value of {@link Builder#zooKeeperTlsAddress}. */
    @Incubating
    public Optional<String> zooKeeperTlsAddress() {
        return zooKeeperTlsAddress;
    }

    /** Returns the value of {@link Builder#zooKeeperOptions}. */
    @Incubating
    public ZooKeeperPortOptions zooKeeperOptions() {
        return zooKeeperOptions;
    }

    /** Returns the value of {@link Builder#backups}. */
    public Optional<BackupSchedule> backups() {
        return backups;
    }

    /** Returns the value of {@link Builder#electionTimeout}. */
    public Duration electionTimeout() {
        return common.electionTimeout();
    }

    /** Returns the value of {@link Builder#connectionTimeout}. */
    public Duration connectionTimeout() {
        return common.connectionTimeout();
    }

    /** Returns the value of {@link Builder#startTimeout}. */
    public Duration startTimeout() {
        return common.startTimeout();
    }

    /** Returns the value of {@link Builder#snapshotRecords}. */
    public int snapshotRecords() {
        return common.snapshotRecords();
    }

    /** Returns the value of {@link Builder#snapshotBytes}. */
    public long snapshotBytes() {
        return common.snapshotBytes();
    }

    /** Returns the options that an ensemble in one process has, too. */
    EnsembleOptions common() {
        return common;
    }

    /**
     * Returns the address of the member's clients. It has the hosts, because staging often shares the cluster's name.
     */
    String address() {
        String hosts = pattern.isPresent() ? pattern.get().text() : String.join(",", new TreeSet<>(members.values()));
        return "cluster " + cluster + " at " + hosts;
    }

    /** Returns whether the ids are 1 to n, with n at most 7, as a new cluster requires. */
    boolean namesInitialMembers() {
        return members.size() <= ZabConfig.MAX_VOTERS && Collections.max(members.keySet()) == members.size();
    }

    private void checkMembers() {
        addresses().forEach((member, address) -> {
            check(
                    member >= 1 && member <= ZabConfig.MAX_MEMBERS,
                    "the id of a member is 1 to " + ZabConfig.MAX_MEMBERS + ", not " + member);
            check(address.port() > 0 || member == id, "member " + member + " needs a port, not 0");
        });
        long distinct = addresses().values().stream().distinct().count();
        check(distinct == members.size(), "no two members may have the same address: " + new TreeMap<>(members));
        check(members.containsKey(id), "id must be one of " + ids(members.keySet()) + ", not " + id);
    }

    private static String ids(Collection<Integer> ids) {
        return ids.stream().sorted().toList().toString();
    }

    /**
     * Reads the options from a properties file. The page "Settings of a member" in the documentation lists the keys.
     *
     * @throws IllegalArgumentException if a key is unknown or a setting is invalid. The message names the file, the key
     *     and the problem
     * @throws IOException if a file cannot be read
     */
    public static MemberOptions load(Path file) throws IOException {
        return MemberProperties.read(SettingsReader.ofFile(file));
    }

    /**
     * Reads the options from environment variables or from the properties of a framework, as in
     * {@code from(System.getenv())}.
     *
     * <p>The keys are the same as in a {@linkplain #load properties file}, but have the prefix {@code quorate.member}.
     * For example, {@code tls.directory} becomes {@code QUORATE_MEMBER_TLS_DIRECTORY} or
     * {@code quorate.member.tls.directory}. Case and separators do not matter. If the map has several spellings of one
     * key, the first one applies. An unknown key with that prefix is refused. {@code QUORATE_MEMBER_CONFIG} names a
     * file with further keys, and {@code HOSTNAME} overrides the host name from which the member can derive its id. All
     * other entries are ignored.
     *
     * @throws IllegalArgumentException if a key is unknown or a setting is invalid. The message names the key as you
     *     spelled it, and the problem
     * @throws IOException if a file cannot be read
     */
    public static MemberOptions from(Map<String, String> settings) throws IOException {
        return MemberProperties.read(SettingsReader.of(settings));
    }

    Optional<MemberAddressPattern> pattern() {
        return pattern;
    }

    /** Returns the addresses of the members that may become observers by themselves. */
    Map<Integer, PeerAddress> invited() {
        return pattern.map(MemberAddressPattern::observers).orElse(Map.of());
    }

    /** Returns whether this member is beyond the pattern's voters, and so asks to be added as an observer. */
    boolean joinsByItself() {
        return pattern.filter(all -> id > all.voters()).isPresent();
    }

    PeerAddress listenAddress() {
        return PeerAddress.parse(bind.orElseGet(() -> String.valueOf(members.get(id))));
    }

    /** Returns where each member is reached. */
    Map<Integer, PeerAddress> addresses() {
        Map<Integer, PeerAddress> addresses = new TreeMap<>();
        members.forEach((member, address) -> addresses.put(member, PeerAddress.parse(address)));
        return addresses;
    }

    @Override
    public String toString() {
        return "MemberOptions[cluster=" + cluster
                + ", id=" + id
                + ", members=" + members
                + ", bind=" + bind
                + ", directory=" + directory
                + ", bootstrap=" + bootstrap
                + ", security=" + security
                + ", allowInsecureNetwork=" + allowInsecureNetwork
                + ", operatorAccess=" + operatorAccess
                + ", zooKeeperPort=" + zooKeeperPort
                + ", zooKeeperTlsAddress=" + zooKeeperTlsAddress
                + ", zooKeeperOptions=" + zooKeeperOptions
                + ", pattern=" + pattern
                + ", backups=" + backups
                + ", electionTimeout=" + Durations.format(electionTimeout())
                + ", connectionTimeout=" + Durations.format(connectionTimeout())
                + ", startTimeout=" + Durations.format(startTimeout())
                + ", snapshotRecords=" + snapshotRecords()
                + ", snapshotBytes=" + snapshotBytes() + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String cluster;
        private int id;
        private Map<Integer, String> members;
        private Optional<String> bind = Optional.empty();
        private Path directory;
        private boolean bootstrap = false;
        private MemberSecurity security;
        private boolean allowInsecureNetwork = false;
        private boolean operatorAccess = true;
        private OptionalInt zooKeeperPort = OptionalInt.empty();
        private Optional<String> zooKeeperTlsAddress = Optional.empty();
        private ZooKeeperPortOptions zooKeeperOptions = ZooKeeperPortOptions.defaults();
        private Optional<BackupSchedule> backups = Optional.empty();
        private Optional<MemberAddressPattern> pattern = Optional.empty();
        private final EnsembleOptions.Builder common;

        private Builder(
                String cluster,
                int id,
                Map<Integer, String> members,
                Path directory,
                MemberSecurity security,
                EnsembleOptions.Builder common) {
            this.cluster = cluster;
            this.id = id;
            this.members = members;
            this.directory = directory;
            this.security = security;
            this.common = common;
        }

        /**
         * Sets the name of the cluster: 1 to 64 letters, digits, dots, dashes or underscores. No two clusters that can
         * reach each other may have the same name.
         */
        public Builder cluster(String value) {
            this.cluster = value;
            return this;
        }

        /** Sets the id of this member. */
        public Builder id(int value) {
            this.id = value;
            return this;
        }

        /**
         * Sets the address of each member by its id, {@code host:port} or {@code [IPv6]:port}. The ids are 1 to 63. A
         * new cluster needs consecutive ids that begin with 1, and can have at most 7 members. The member resolves a
         * host name each time it connects, so the IP address may change.
         */
        public Builder members(Map<Integer, String> value) {
            this.members = value;
            return this;
        }

        Builder pattern(MemberAddressPattern value) {
            this.pattern = Optional.of(value);
            return this;
        }

        /** Sets the address to listen on. The default is this member's address in {@link #members}. */
        public Builder bind(String value) {
            this.bind = Optional.of(value);
            return this;
        }

        /** Sets the directory in which this member keeps its data; the member creates it if it does not exist. */
        public Builder directory(Path value) {
            this.directory = value;
            return this;
        }

        /**
         * Sets whether this member may form a new cluster with the other members, if the directories of all members are
         * empty. The default is false: a member with an empty directory assumes that it has lost its data, and copies
         * the data from the other members.
         *
         * <p>Turn this option off after the first start. It becomes dangerous when you add a voting member that
         * {@link #members} does not list. If the listed members then lose their data while the added member is
         * unreachable, they form a second cluster. The member raises an alert if its options allow that to happen.
         */
        public Builder bootstrap(boolean value) {
            this.bootstrap = value;
            return this;
        }

        /** Sets how members authenticate each other. */
        public Builder security(MemberSecurity value) {
            this.security = value;
            return this;
        }

        /**
         * Sets whether a member with a {@linkplain MemberSecurity.SharedKey shared key} may use addresses other than
         * loopback addresses. The default is false, because a shared key neither encrypts nor signs messages. Anyone on
         * the network path could read and change them.
         */
        public Builder allowInsecureNetwork(boolean value) {
            this.allowInsecureNetwork = value;
            return this;
        }

        /**
         * Sets whether the command line can reach this member with a {@code member:} URI. The default is true. The
         * member then listens on a free loopback port, and writes a secret into its directory. A user who can read that
         * file can read and change all data, and no other user gets in.
         */
        public Builder operatorAccess(boolean value) {
            this.operatorAccess = value;
            return this;
        }

        /**
         * Lets the member listen for unmodified ZooKeeper clients, on the loopback interface, at a port number or at
         * any that is free if it is 0. By default it does not. A client names the ports of all members that it can
         * reach, and keeps its session when one of them fails.
         */
        @Incubating
        public Builder zooKeeperPort(int value) {
            this.zooKeeperPort = OptionalInt.of(value);
            return this;
        }

        /**
         * Lets the member listen for ZooKeeper clients that use TLS, on an address that other machines may reach, such
         * as {@code 0.0.0.0:2281}. It needs {@link MemberSecurity.MutualTls}: the member shows its own certificate, and
         * a client has to show one of the same authorities.
         */
        @Incubating
        public Builder zooKeeperTlsAddress(String value) {
            this.zooKeeperTlsAddress = Optional.of(value);
            return this;
        }

        /** Sets the options of the port that {@link #zooKeeperPort} or {@link #zooKeeperTlsAddress} opens. */
        @Incubating
        public Builder zooKeeperOptions(ZooKeeperPortOptions value) {
            this.zooKeeperOptions = value;
            return this;
        }

        /** Lets the member write backups of all namespaces while it serves clients. By default it writes none. */
        public Builder backups(BackupSchedule value) {
            this.backups = Optional.of(value);
            return this;
        }

        /**
         * Sets how long the member waits for a message from the leader before it looks for a new leader. The range is
         * 50 ms to 30 seconds, and the default is 1 second.
         */
        public Builder electionTimeout(Duration value) {
            common.electionTimeout(value);
            return this;
        }

        /**
         * Sets how long a client tries to open or close a session while the ensemble is unavailable. The range is 1 ms
         * to 1 day, and the default is 5 seconds.
         */
        public Builder connectionTimeout(Duration value) {
            common.connectionTimeout(value);
            return this;
        }

        /**
         * Sets how long {@link EnsembleMember#start()} waits for the member's host name to appear in DNS, and for the
         * member to load its data. The timeout also limits how long a stopping member waits for its files to close and
         * its threads to end. The range is 1 ms to 1 day, and the default is 30 seconds.
         */
        public Builder startTimeout(Duration value) {
            common.startTimeout(value);
            return this;
        }

        /**
         * Sets how many log records the member writes before it takes a snapshot of its state. The value must be
         * positive, and the default is 50,000. A member with a large state takes snapshots less often: it also waits
         * until it has written nearly as many records as the state has entries.
         */
        public Builder snapshotRecords(int value) {
            common.snapshotRecords(value);
            return this;
        }

        /**
         * Sets how many bytes of log records trigger a snapshot, even if {@link #snapshotRecords} is not reached. The
         * value must be positive, and the default is 16 MiB. If half the size of the member's state is larger, that
         * size applies instead. After a restart, the member replays about that many bytes of its log. The member takes
         * a snapshot earlier if its log uses too much of the heap.
         */
        public Builder snapshotBytes(long value) {
            common.snapshotBytes(value);
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range. The message names the option
         */
        public MemberOptions build() {
            return new MemberOptions(this);
        }
    }
}
