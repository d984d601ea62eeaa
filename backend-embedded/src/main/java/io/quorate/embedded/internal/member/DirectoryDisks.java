package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.FileChannelDisk;
import java.io.IOException;
import java.nio.file.Path;

/** The directories of an ensemble on the local file system: one for the ensemble, and below it one for each member. */
public record DirectoryDisks(Path path) implements EnsembleDisks {

    @Override
    public Disk ensemble() throws IOException {
        return FileChannelDisk.open(path);
    }

    @Override
    public Disk member(int id) throws IOException {
        return FileChannelDisk.open(path.resolve(EnsembleDirectory.memberName(id)));
    }
}
