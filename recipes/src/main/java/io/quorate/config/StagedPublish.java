package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.recipe.Failures;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes an update that does not fit into one commit: writes the whole configuration into a new slot that no reader
 * uses yet, and then makes that slot current with one commit.
 *
 * <p>A session-owned marker protects the slot while it is being filled. The last commit requires the marker. So a
 * publisher whose session has ended cannot make a slot current that another client is removing.
 */
final class StagedPublish {

    /** The greatest size of a commit that fills a slot. */
    private static final int CHUNK_BYTES = 256 * 1024;

    private final Session session;
    private final ConfigKeys keys;
    private final Publish.Draft draft;
    private final byte[] content;
    private int copies;

    StagedPublish(Session session, ConfigKeys keys, Publish.Draft draft, byte[] content) {
        this.session = session;
        this.keys = keys;
        this.draft = draft;
        this.content = content;
    }

    CompletableFuture<ConfigPublisher.Publication> begin() {
        String unique = session.id() + (copies == 0 ? "" : "." + copies);
        Key marker = keys.staging().child(PublicationRecord.nameOf(draft.head().number(), unique));
        return session.commit(Commit.builder().createOwned(marker, null).build())
                .handle((created, failure) -> {
                    if (failure == null) {
                        // The revision of the marker is unique, and therefore also the name of the slot.
                        String revision = Long.toString(created.revision());
                        return fill(PublicationRecord.nameOf(draft.head().number(), revision), marker);
                    }
                    // Another publish of this session uses the same number.
                    copies++;
                    return Failures.of(failure) instanceof CommitFailedException
                            ? begin()
                            : CompletableFuture.<ConfigPublisher.Publication>failedFuture(Failures.of(failure));
                })
                .thenCompose(published -> published);
    }

    private CompletableFuture<ConfigPublisher.Publication> fill(String id, Key marker) {
        CompletableFuture<CommitResult> filled = CompletableFuture.completedFuture(new CommitResult(0));
        for (Commit chunk : chunks(slotOf(id), keys.archive().child(id))) {
            filled = filled.thenCompose(done -> session.commit(chunk));
        }
        return filled.thenCompose(done -> makeCurrent(id, marker)).whenComplete((published, failure) -> {
            if (failure != null) {
                // The marker protects the slot, so it goes first.
                Commit removal = Commit.builder().delete(marker).build();
                Failures.retryUntilServed(session, () -> session.commit(removal))
                        .whenComplete((removed, refusal) -> new Clearing(session, keys).begin());
            }
        });
    }

    private CompletableFuture<ConfigPublisher.Publication> makeCurrent(String id, Key marker) {
        Head before = draft.head();
        Head head = new Head(before.number(), slotOf(id), before.author(), before.comment(), 0, before.isEmpty());
        Key recordKey = keys.history().child(id);
        List<Op> ops = new ArrayList<>();
        ops.add(Publish.headChange(draft.tree(), head));
        ops.add(new Op.Create(
                recordKey,
                new PublicationRecord(head.number(), head.author(), head.comment(), Optional.empty()).format(),
                Op.Lifetime.PERSISTENT));
        draft.outdated().forEach(key -> ops.add(new Op.Delete(key, Op.ANY_REVISION)));
        CanaryEntry.removal(draft.tree()).ifPresent(ops::add);
        ops.add(new Op.Delete(marker, Op.ANY_REVISION));
        return Publish.committed(session, new Commit(List.of(Guard.exists(marker)), ops), recordKey, head);
    }

    private List<Commit> chunks(String slot, Key archive) {
        List<Commit> commits = new ArrayList<>();
        Key base = draft.tree().base(slot);
        List<Op> ops = new ArrayList<>();
        long bytes = 0;
        for (var entry : draft.after().asMap().entrySet()) {
            Bytes value = entry.getValue();
            if (!ops.isEmpty()
                    && (ops.size() == session.capabilities().maxCommitSize() || bytes + value.size() > CHUNK_BYTES)) {
                commits.add(new Commit(List.of(), ops));
                ops = new ArrayList<>();
                bytes = 0;
            }
            ops.add(new Op.Create(base.resolve(entry.getKey()), value, Op.Lifetime.PERSISTENT));
            bytes += value.size();
        }
        if (!ops.isEmpty()) {
            commits.add(new Commit(List.of(), ops));
        }
        for (int start = 0; start < content.length; start += CHUNK_BYTES) {
            Bytes part = Bytes.of(Arrays.copyOfRange(content, start, Math.min(content.length, start + CHUNK_BYTES)));
            Key key = archive.child(String.format(Locale.ROOT, "%06d", start / CHUNK_BYTES));
            commits.add(Commit.builder().create(key, part).build());
        }
        return commits;
    }

    private static String slotOf(String id) {
        return "." + id;
    }
}
