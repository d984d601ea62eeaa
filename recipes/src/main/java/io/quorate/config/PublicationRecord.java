package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.config.internal.PortableConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The record of one publish in the history. The publishing commit creates its entry, so both have the same revision.
 *
 * @param number the number of the publish
 * @param content the whole configuration in the {@link ContentForm}; empty if it is too large and therefore in the
 *     archive
 * @param restored the revision and the time of the publish if the entry comes from a backup, and so has other ones
 */
record PublicationRecord(
        long number, String author, String comment, Optional<byte[]> content, Optional<Stamp> restored) {

    /** When a publish happened. */
    record Stamp(long revision, Instant time) {}

    private static final String HEADING = PortableConfig.PUBLICATION;

    /** A {@link Stamp} follows this heading. */
    private static final String RESTORED_HEADING = PortableConfig.RESTORED_PUBLICATION;

    /** Separates the number from the session in the name of a record whose content is archived. */
    private static final String ARCHIVED = "-";

    private static final Pattern NAME = Pattern.compile("(\\d{12,18})(?:-.+)?");

    PublicationRecord(long number, String author, String comment, Optional<byte[]> content) {
        this(number, author, comment, content, Optional.empty());
    }

    /** Returns the name of the record of a publish in one commit. Names sort by number. */
    static String nameOf(long number) {
        return String.format(Locale.ROOT, "%012d", number);
    }

    /**
     * Returns the name of a large publish, for its record, archive and slot. The name ends with the revision of the
     * publish's entry in the staging area, or another unique text.
     */
    static String nameOf(long number, String unique) {
        return nameOf(number) + ARCHIVED + unique;
    }

    /** Returns the number in a name, or -1 if the name is not that of a record. */
    static long numberOf(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
    }

    /** Returns the unique part of the name of a large publish; empty for another name. */
    static String uniqueOf(String name) {
        int end = name.indexOf(ARCHIVED);
        return end < 0 ? "" : name.substring(end + 1);
    }

    static boolean isArchived(String name) {
        return name.contains(ARCHIVED);
    }

    Bytes format() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(restored.isPresent() ? RESTORED_HEADING : HEADING);
            if (restored.isPresent()) {
                out.writeLong(restored.get().revision());
                out.writeLong(restored.get().time().toEpochMilli());
            }
            out.writeLong(number);
            out.writeUTF(author);
            out.writeUTF(comment);
            out.writeBoolean(content.isPresent());
            if (content.isPresent()) {
                out.write(content.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
        return Bytes.of(bytes.toByteArray());
    }

    /** Reads a record; empty if the value has another format. */
    static Optional<PublicationRecord> parse(Bytes value) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(value.toByteArray()));
            String heading = in.readUTF();
            if (!heading.equals(HEADING) && !heading.equals(RESTORED_HEADING)) {
                return Optional.empty();
            }
            Optional<Stamp> restored = heading.equals(HEADING)
                    ? Optional.empty()
                    : Optional.of(new Stamp(in.readLong(), Instant.ofEpochMilli(in.readLong())));
            return Optional.of(new PublicationRecord(
                    in.readLong(),
                    in.readUTF(),
                    in.readUTF(),
                    in.readBoolean() ? Optional.of(in.readAllBytes()) : Optional.empty(),
                    restored));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the publication for users. */
    ConfigPublisher.Publication publication(Entry entry) {
        Stamp stamp = stamp(entry);
        return new ConfigPublisher.Publication(
                stamp.revision(), number, author, comment, stamp.time(), Optional.empty());
    }

    private Stamp stamp(Entry entry) {
        return restored.orElseGet(() -> new Stamp(entry.createRevision(), entry.createdAt()));
    }

    /** Returns the revision of the publish that has created an entry of the history. */
    static long revisionOf(Entry entry) {
        return entry.optionalValue()
                .flatMap(PublicationRecord::parse)
                .map(record -> record.stamp(entry).revision())
                .orElse(entry.createRevision());
    }

    /**
     * Decodes the configuration of a record.
     *
     * @throws InvalidConfigException if it is damaged
     */
    static ConfigEntries decode(byte[] content) {
        try {
            return ContentForm.read(content);
        } catch (IOException e) {
            throw new InvalidConfigException(
                    "the record of this publication is damaged: " + e.getMessage() + "; choose another revision");
        }
    }
}
