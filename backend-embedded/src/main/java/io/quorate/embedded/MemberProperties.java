package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.embedded.transport.OwnerOnly;
import io.quorate.embedded.transport.PeerAddress;
import io.quorate.internal.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of a member from a properties file. Paths are relative to the directory of that file. Each
 * refusal names the file, the key, the valid values, and the value unless it is a secret.
 */
final class MemberProperties {

    private static final long MAX_BYTES = 64 << 10;
    private static final String MEMBER = "member.";
    private static final String PRINCIPAL = "tls.member.";
    private static final List<String> KEYS = List.of(
            "cluster",
            "member",
            "member.ID",
            "directory",
            "bind",
            "bootstrap",
            "key.file",
            "tls.certificate",
            "tls.key",
            "tls.trusted",
            "tls.member.ID",
            "allow.insecure.network",
            "zookeeper.port",
            "zookeeper.tls.address",
            "zookeeper.max.request.bytes",
            "zookeeper.open.paths",
            "zookeeper.trusted.subjects",
            "zookeeper.super.subject",
            "zookeeper.super.digest",
            "zookeeper.container.removal.delay",
            "zookeeper.unused.container.lifetime",
            "zookeeper.ttl.removal.delay",
            "backup.directory",
            "backup.interval",
            "backup.keep",
            "election.timeout",
            "connection.timeout",
            "start.timeout",
            "snapshot.records",
            "snapshot.bytes");

    /** The values that were not read yet. */
    private final Map<String, String> values = new TreeMap<>();

    private final Path file;

    private MemberProperties(Path file) {
        this.file = file.toAbsolutePath();
    }

    static MemberOptions load(Path file) throws IOException {
        MemberProperties properties = new MemberProperties(file);
        properties.read();
        return properties.config();
    }

    private void read() throws IOException {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw refused("has more than " + MAX_BYTES + " bytes; a member needs a few lines");
            }
            PlainText.parseProperties(Files.readAllBytes(file)).forEach((key, value) -> values.put(key, value.strip()));
        } catch (NoSuchFileException e) {
            throw new IOException(
                    printable(file + " does not exist; write it as the operations page says, or name another file"), e);
        } catch (IllegalArgumentException e) {
            throw namesTheFile(e) ? e : refused(String.valueOf(e.getMessage()), e);
        }
    }

    private boolean namesTheFile(IllegalArgumentException e) {
        return String.valueOf(e.getMessage()).startsWith(file + ": ");
    }

    private MemberOptions config() throws IOException {
        // First, because a misspelled key would otherwise be reported as missing.
        refuse(key -> !KEYS.contains(key) && !key.startsWith(MEMBER) && !key.startsWith(PRINCIPAL));
        String cluster = required("cluster");
        int id = memberId();
        Path directory = path("directory", required("directory"));
        Map<Integer, String> members = members(id);
        MemberOptions.Builder options = MemberOptions.builder(cluster, id, members, directory, security(members));
        MemberOptions base = build(options);
        readDuration("election.timeout", options::electionTimeout);
        readDuration("connection.timeout", options::connectionTimeout);
        readDuration("start.timeout", options::startTimeout);
        options.bootstrap(flag("bootstrap"))
                .allowInsecureNetwork(flag("allow.insecure.network"))
                .snapshotRecords((int) number("snapshot.records", base.snapshotRecords(), 1, Integer.MAX_VALUE))
                .snapshotBytes(number("snapshot.bytes", base.snapshotBytes(), 1, Long.MAX_VALUE));
        String port = values.get("zookeeper.port");
        if (port != null) {
            if (port.contains(":")) {
                throw refused("zookeeper.port must be a number without an address, not \"" + port
                        + "\": it is for clients on this machine; those on others need zookeeper.tls.address");
            }
            options.zooKeeperPort((int) number("zookeeper.port", 0, 0, MemberOptions.MAX_PORT));
        }
        address("bind").ifPresent(options::bind);
        address("zookeeper.tls.address").ifPresent(options::zooKeeperTlsAddress);
        options.zooKeeperOptions(zooKeeperOptions());
        readBackups(options);
        refuse(key -> true);
        return build(options);
    }

    private void readBackups(MemberOptions.Builder options) {
        if (values.keySet().stream().noneMatch(key -> key.startsWith("backup."))) {
            return;
        }
        BackupSchedule hourly = BackupSchedule.hourly(path("backup.directory", required("backup.directory")));
        int keep = (int) number("backup.keep", hourly.keep(), 1, BackupSchedule.MAX_KEPT);
        MemberOptions unused = build(options.backups(new BackupSchedule(hourly.directory(), hourly.interval(), keep)));
        readDuration(
                "backup.interval", interval -> options.backups(new BackupSchedule(hourly.directory(), interval, keep)));
    }

    private ZooKeeperPortOptions zooKeeperOptions() {
        ZooKeeperPortOptions.Builder options = ZooKeeperPortOptions.builder();
        readPortOption("zookeeper.max.request.bytes", value -> options.maxRequestBytes(Integer.parseInt(value)));
        readPortOption("zookeeper.open.paths", value -> options.openPaths(split(value, ",")));
        // Subjects contain commas. A semicolon within a subject follows a backslash.
        readPortOption("zookeeper.trusted.subjects", value -> options.trustedSubjects(split(value, "(?<!\\\\);")));
        readPortOption("zookeeper.super.subject", options::superSubject);
        readPortOption("zookeeper.super.digest", options::superDigest);
        readPortOption(
                "zookeeper.container.removal.delay",
                value -> options.containerRemovalDelay(Duration.parse("PT" + value)));
        readPortOption(
                "zookeeper.unused.container.lifetime",
                value -> options.unusedContainerLifetime(Duration.parse("PT" + value)));
        readPortOption("zookeeper.ttl.removal.delay", value -> options.ttlRemovalDelay(Duration.parse("PT" + value)));
        return options.build();
    }

    private static List<String> split(String value, String separator) {
        return value.isEmpty()
                ? List.of()
                : Stream.of(value.split(separator, -1)).map(String::strip).toList();
    }

    /** Reads an option of the ZooKeeper port and sets it, unless the file leaves it at its default. */
    private void readPortOption(String key, Function<String, ZooKeeperPortOptions.Builder> option) {
        String value = values.remove(key);
        if (value == null) {
            return;
        }
        try {
            ZooKeeperPortOptions unused = option.apply(value).build();
        } catch (NumberFormatException e) {
            throw refused(key + " must be a whole number, not \"" + value + "\"", e);
        } catch (DateTimeException e) {
            throw refused(key + " must be a time such as 1s, 0.5s or 2m, not \"" + value + "\"", e);
        } catch (IllegalArgumentException e) {
            throw refused(key + " is not valid: " + e.getMessage(), e);
        }
    }

    /** Fails if the file has other keys of a kind than those that were read. */
    private void refuse(Predicate<String> kind) {
        List<String> keys = values.keySet().stream().filter(kind).toList();
        if (!keys.isEmpty()) {
            throw refused("has keys that mean nothing: " + keys
                    + "; correct or remove them. Those that mean something are " + KEYS);
        }
    }

    /**
     * Builds the configuration. Only checks across several properties can still fail, and their message names the
     * values.
     */
    private MemberOptions build(MemberOptions.Builder options) {
        try {
            return options.build();
        } catch (IllegalArgumentException e) {
            throw refused(String.valueOf(e.getMessage()), e);
        }
    }

    // ---- the members

    private int memberId() {
        String value = required("member");
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw refused("member must be the id of this member, such as 1, not \"" + value + "\"", e);
        }
    }

    private Map<Integer, String> members(int id) {
        Map<Integer, String> members = numbered(MEMBER);
        if (members.isEmpty()) {
            throw refused("member.1 is missing; write a line member.ID = host:port for each member, this one included");
        }
        members.forEach((member, address) -> {
            PeerAddress parsed = address(MEMBER + member, address);
            if (parsed.port() == 0 && member != id) {
                throw refused(MEMBER + member + " needs a port that others can know, not 0, in \"" + address + "\"");
            }
        });
        if (!members.containsKey(id)) {
            throw refused("member must be one of " + members.keySet() + ", which have an address here, not " + id);
        }
        return members;
    }

    private PeerAddress address(String key, String value) {
        try {
            return PeerAddress.parse(value);
        } catch (IllegalArgumentException e) {
            throw refused(key + " must be an address: " + e.getMessage(), e);
        }
    }

    private Optional<String> address(String key) {
        String value = values.remove(key);
        if (value != null) {
            PeerAddress unused = address(key, value);
        }
        return Optional.ofNullable(value);
    }

    private Map<Integer, String> numbered(String prefix) {
        Map<Integer, String> found = new TreeMap<>();
        for (String key : new TreeSet<>(values.keySet())) {
            if (key.startsWith(prefix)) {
                found.put(idIn(key, prefix), String.valueOf(values.remove(key)));
            }
        }
        return found;
    }

    private int idIn(String key, String prefix) {
        String end = key.substring(prefix.length());
        // With leading zeros, 1 and 01 would be two lines for one member.
        if (!end.matches("0|[1-9][0-9]{0,8}")) {
            throw refused(key + " must end with the id of a member, such as " + prefix + "1");
        }
        return Integer.parseInt(end);
    }

    // ---- security

    private MemberSecurity security(Map<Integer, String> members) throws IOException {
        String key = values.remove("key.file");
        String certificate = values.remove("tls.certificate");
        if ((key == null) == (certificate == null)) {
            throw refused("must have either key.file or tls.certificate, tls.key, tls.trusted and tls.member.ID");
        }
        if (key != null) {
            return sharedKey(path("key.file", key));
        }
        return new MemberSecurity.MutualTls(
                path("tls.certificate", String.valueOf(certificate)),
                path("tls.key", required("tls.key")),
                path("tls.trusted", required("tls.trusted")),
                principals(members));
    }

    private Map<Integer, String> principals(Map<Integer, String> members) {
        Map<Integer, String> principals = numbered(PRINCIPAL);
        if (!principals.keySet().equals(members.keySet())) {
            throw refused("tls.member.ID must be there for each of the members " + members.keySet()
                    + " and for no other id, not for " + principals.keySet()
                    + "; it says which name or subject the certificate of that member has");
        }
        Map<String, Integer> owners = new TreeMap<>();
        principals.forEach((member, principal) -> {
            Integer other = owners.put(principal, member);
            if (principal.isEmpty() || other != null) {
                throw refused(PRINCIPAL + member + " must be what the certificate of member " + member
                        + " says and that of no other member, not \"" + principal + "\"");
            }
        });
        return principals;
    }

    private MemberSecurity sharedKey(Path from) throws IOException {
        String names = "key.file names " + from + ", which ";
        String remedy = "; copy that of the other members, or write the first one with: openssl rand -hex 32";
        try {
            OwnerOnly.check(from);
            if (Files.size(from) > MAX_BYTES) {
                throw refused(names + "is too long to be the file of a key" + remedy);
            }
            byte[] secret = HexFormat.of()
                    .parseHex(PlainText.of(Files.readAllBytes(from)).strip());
            return new MemberSecurity.SharedKey(Bytes.of(secret));
        } catch (NoSuchFileException e) {
            throw new IOException(printable(file + ": " + names + "does not exist" + remedy), e);
        } catch (IOException e) {
            throw new IOException(
                    printable(file + ": key.file names " + from + ", which cannot be used: " + e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            // The exception of the parser would show a part of the key, so it must not become the cause.
            throw namesTheFile(e) ? e : refused(names + unusable(e) + remedy);
        }
    }

    private static String unusable(IllegalArgumentException e) {
        String message = String.valueOf(e.getMessage());
        return message.startsWith("a cluster key") ? "is too short: " + message : "does not hold hexadecimal digits";
    }

    // ---- single values

    private String required(String key) {
        String value = values.remove(key);
        if (value == null || value.isEmpty()) {
            throw refused(key + " is missing; add a line: " + key + " = …");
        }
        return value;
    }

    private boolean flag(String key) {
        String value = values.remove(key);
        if (value == null || value.equals("false")) {
            return false;
        }
        if (!value.equals("true")) {
            throw refused(key + " must be true or false, not \"" + value + "\"");
        }
        return true;
    }

    private long number(String key, long otherwise, long least, long most) {
        String value = values.remove(key);
        try {
            long number = value == null ? otherwise : Long.parseLong(value);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw refused(key + " must be a number from " + least + " to " + most + ", not \"" + value + "\"");
    }

    /** Reads a time and sets it, unless the file leaves it at its default. */
    private void readDuration(String key, Function<Duration, MemberOptions.Builder> option) {
        String value = values.remove(key);
        if (value == null) {
            return;
        }
        try {
            MemberOptions unused = option.apply(Duration.parse("PT" + value)).build();
        } catch (DateTimeException | ArithmeticException e) {
            throw refused(key + " must be a time such as 1s, 0.5s or 2m, not \"" + value + "\"", e);
        } catch (IllegalArgumentException e) {
            throw refused(key + " is out of range, \"" + value + "\": " + e.getMessage(), e);
        }
    }

    private Path path(String key, String text) {
        try {
            if (text.isEmpty()) {
                throw refused(key + " is missing; name a file or directory");
            }
            return file.resolveSibling(text);
        } catch (InvalidPathException e) {
            throw refused(key + " must be a path, not \"" + text + "\": " + e.getReason(), e);
        }
    }

    private IllegalArgumentException refused(String what) {
        return refused(what, null);
    }

    private IllegalArgumentException refused(String what, @Nullable Throwable cause) {
        return new IllegalArgumentException(printable(file + ": " + what), cause);
    }
}
