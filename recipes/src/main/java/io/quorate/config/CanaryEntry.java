package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the entry of a canary. It lies in the subtree of the configuration, so that an instance sees the end
 * of a canary and its promotion in one step. It names the publish that it follows, and any later publish ends it.
 */
final class CanaryEntry {

    /** The name of the entry below the root. It has the form of a slot, so it is no key of the configuration. */
    static final String NAME = ".canary";

    private static final String HEADING = "quorate canary 1";

    private CanaryEntry() {}

    static Key key(ConfigTree tree) {
        return tree.root().child(NAME);
    }

    /** Returns the commit that begins or replaces a canary, unless the tree has changed. */
    static Commit write(Publish.Draft draft, List<String> instances) {
        ConfigTree tree = draft.tree();
        Bytes value = format(draft, instances);
        Commit.Builder commit = tree.rootEntry() == null
                ? Commit.builder().create(tree.root(), null)
                : Commit.builder().guard(Guard.unchanged(tree.rootEntry()));
        Entry before = tree.all().get(key(tree));
        return (before == null ? commit.create(key(tree), value) : commit.update(before, value)).build();
    }

    /** Returns the operation that removes the entry as it was read; empty if there is none. */
    static Optional<Op> removal(ConfigTree tree) {
        return Optional.ofNullable(tree.all().get(key(tree)))
                .map(entry -> new Op.Delete(entry.key(), entry.modRevision()));
    }

    private static Bytes format(Publish.Draft draft, List<String> instances) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(HEADING);
            out.writeLong(draft.tree().head().number());
            out.writeUTF(draft.head().author());
            out.writeUTF(draft.head().comment());
            out.writeInt(instances.size());
            for (String instance : instances) {
                out.writeUTF(instance);
            }
            out.write(ContentForm.write(draft.after()));
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
        return Bytes.of(bytes.toByteArray());
    }

    /** Returns the running canary; empty if there is none, or if its entry has another format. */
    static Optional<ConfigPublisher.Canary> read(ConfigTree tree) {
        Entry entry = tree.all().get(key(tree));
        if (entry == null || entry.value() == null) {
            return Optional.empty();
        }
        try {
            DataInputStream in =
                    new DataInputStream(new ByteArrayInputStream(entry.value().toByteArray()));
            if (!in.readUTF().equals(HEADING) || in.readLong() != tree.head().number()) {
                return Optional.empty();
            }
            String author = in.readUTF();
            String comment = in.readUTF();
            List<String> instances = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                instances.add(in.readUTF());
            }
            ConfigPublisher.Content content =
                    new ConfigPublisher.Content(entry.modRevision(), ContentForm.read(in.readAllBytes()));
            return Optional.of(new ConfigPublisher.Canary(content, instances, author, comment));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
