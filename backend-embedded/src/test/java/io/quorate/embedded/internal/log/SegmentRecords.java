package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.FileChannelDisk;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.zab.LogRecord;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the records in the directory of a member that may be running. */
public final class SegmentRecords {

    private static final LogLimits LIMITS = LogLimits.DEFAULT;
    private static final long ALL_BYTES = Long.MAX_VALUE;

    private SegmentRecords() {}

    /**
     * Reads records without a lock, and without changing anything. The range must not include records that the member
     * may still remove.
     *
     * @return consecutive records from {@code from} on; empty if the directory does not have the first one
     */
    public static List<LogRecord> read(Path directory, long from, long to) throws IOException {
        List<LogRecord> found = new ArrayList<>();
        FileChannelDisk disk = FileChannelDisk.open(directory);
        for (String name :
                disk.list().stream().filter(Names::isSegment).sorted().toList()) {
            try (Segment segment = Segment.open(disk, name, LIMITS, true)) {
                if (segment.firstIndex() <= from + found.size()) {
                    segment.scan(to);
                    if (segment.lastIndex() >= from + found.size()) {
                        segment.read(from + found.size(), Math.min(to, segment.lastIndex()), ALL_BYTES, found);
                    }
                }
            } catch (NoSuchFileException e) {
                // The member has deleted the file in the meantime.
            }
        }
        return found;
    }
}
