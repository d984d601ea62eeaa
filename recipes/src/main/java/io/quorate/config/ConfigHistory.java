package io.quorate.config;

import io.quorate.Entry;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.recipe.Failures;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads the current and the earlier revisions of a configuration. */
record ConfigHistory(Session session, String name, ConfigKeys keys) {

    CompletableFuture<ConfigTree> tree() {
        return session.snapshot(keys.root()).thenApply(snapshot -> ConfigTree.of(keys.root(), snapshot.entries()));
    }

    /** Reads the publications, the newest first. */
    CompletableFuture<List<Publication>> publications() {
        return records()
                .thenApply(listing -> listing.entries().stream()
                        .flatMap(entry -> record(entry).map(record -> record.publication(entry)).stream())
                        .sorted(Comparator.comparingLong(Publication::number).reversed())
                        .toList());
    }

    /** Reads a revision that is in the history, current, or the canary. */
    CompletableFuture<Content> contentAt(long revision) {
        return records()
                .thenCompose(listing -> listing.entries().stream()
                        .filter(entry -> PublicationRecord.revisionOf(entry) == revision)
                        .findFirst()
                        .map(this::contentOf)
                        .orElseGet(() -> tree().thenApply(tree -> current(tree, revision, listing))));
    }

    /**
     * Reads all revisions that are not damaged, the newest first. If the history reaches back to the first publish, the
     * empty configuration before it comes last.
     */
    CompletableFuture<List<Content>> contents() {
        return records().thenCompose(listing -> {
            SortedMap<Long, Content> byNumber = new TreeMap<>(Comparator.reverseOrder());
            CompletableFuture<?> read = CompletableFuture.completedFuture(true);
            for (Entry entry : listing.entries()) {
                long number = PublicationRecord.numberOf(entry.key().name());
                read = read.thenCompose(before -> contentOf(entry))
                        .thenAccept(content -> byNumber.put(number, content))
                        .exceptionallyCompose(failure -> Failures.cause(failure) instanceof InvalidConfigException
                                ? CompletableFuture.completedFuture(null)
                                : CompletableFuture.failedFuture(failure));
            }
            return read.thenApply(all -> {
                if (byNumber.containsKey(1L)) {
                    byNumber.put(0L, new Content(0, ConfigEntries.EMPTY));
                }
                return List.copyOf(byNumber.values());
            });
        });
    }

    private Content current(ConfigTree tree, long revision, Listing records) {
        return Stream.concat(
                        Stream.of(tree.content()), CanaryEntry.read(tree).map(ConfigPublisher.Canary::content).stream())
                .filter(content -> content.revision() == revision)
                .findFirst()
                .orElseThrow(() -> new InvalidConfigException(
                        "revision " + revision + " of configuration '" + name + "' is not kept; kept are "
                                + records.entries().stream()
                                        .map(PublicationRecord::revisionOf)
                                        .toList()));
    }

    private CompletableFuture<Content> contentOf(Entry entry) {
        PublicationRecord record = record(entry)
                .orElseThrow(() -> new InvalidConfigException("the record " + entry.key()
                        + " is damaged, or a newer version of Quorate has written it; choose another revision"));
        long revision = record.publication(entry).revision();
        return record.content()
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> archived(entry))
                .thenApply(content -> new Content(revision, PublicationRecord.decode(content)));
    }

    private CompletableFuture<byte[]> archived(Entry record) {
        return session.snapshot(keys.archive().child(record.key().name()))
                .thenApply(archive -> ContentForm.join(archive.entries().stream()
                        .flatMap(part -> part.optionalValue().stream())
                        .toList()));
    }

    private CompletableFuture<Listing> records() {
        return session.list(keys.history(), Listing.Content.ENTRIES, Read.LATEST);
    }

    private static Optional<PublicationRecord> record(Entry entry) {
        return entry.optionalValue().flatMap(PublicationRecord::parse);
    }
}
