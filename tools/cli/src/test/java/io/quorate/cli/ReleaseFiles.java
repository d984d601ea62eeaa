package io.quorate.cli;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberSecurity;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.support.FileModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** The folders with the data of releases. Directories are stored as archives, because logs are mostly zeros. */
final class ReleaseFiles {

    static final Path ROOT = Path.of("src/test/resources/releases");

    private ReleaseFiles() {}

    /** Returns the settings of the only member of a cluster. */
    static MemberOptions.Builder member(Path directory) {
        MemberSecurity key = new MemberSecurity.SharedKey(Bytes.utf8("the key of a cluster that only tests use"));
        return MemberOptions.builder("shop", 1, Map.of(1, "127.0.0.1:0"), directory, key);
    }

    /** Returns how a last good file names each kind of backend. */
    static List<String> addresses(Path directory) {
        List<String> addresses = new ArrayList<>();
        for (String uri : List.of("postgresql://app@db.example/shop", "zookeeper://zk.example:2181/shop")) {
            try (Backend backend = Backends.create(uri)) {
                addresses.add(backend.address());
            }
        }
        try (EnsembleMember member = EnsembleMember.of(member(directory).build());
                Backend backend = member.backend()) {
            addresses.add(backend.address());
        }
        return addresses;
    }

    static BackupOptions.Builder backupOptions() {
        return BackupOptions.builder()
                .clock(InstantSource.fixed(OldInstance.START))
                .allow(Doubt.EMPTY_SOURCE)
                .clientsStopped(true);
    }

    static void pack(Path directory, Path archive) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive));
                Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                out.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                Files.copy(file, out);
            }
        }
    }

    /** Unpacks files that only their owner can use. Quorate refuses others, and git does not keep the mode. */
    static void unpack(Path archive, Path directory) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Path parent = Files.createDirectories(requireNonNull(file.getParent()));
                Files.copy(in, file);
                FileModes.restrictToOwner(parent);
                FileModes.restrictToOwner(file);
            }
        }
    }
}
