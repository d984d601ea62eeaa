package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.io.ByteArrayOutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Publishes a configuration as a subtree of entries, whose root contains a {@link Head}. */
final class TreePublisher implements ConfigPublisher {

    private final RecipeContext context;
    private final String name;
    private final ConfigKeys keys;

    TreePublisher(RecipeContext context, String name) {
        this.context = context;
        this.name = name;
        this.keys = ConfigKeys.of(name);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CompletableFuture<ConfigPublisher.Content> currentAsync() {
        return context.onCallbackExecutor(context.call(this::readCurrent));
    }

    @Override
    public ConfigPublisher.Content current() throws InterruptedException {
        return ask(this::readCurrent, "reading");
    }

    @Override
    public CompletableFuture<ConfigPublisher.Publication> publishAsync(ConfigUpdate update) {
        return context.onCallbackExecutor(publishing(update));
    }

    @Override
    public ConfigPublisher.Publication publish(ConfigUpdate update) throws InterruptedException {
        return awaitWrite(() -> publishing(update));
    }

    @Override
    public CompletableFuture<List<ConfigPublisher.Publication>> historyAsync() {
        return context.onCallbackExecutor(context.call(this::readHistory));
    }

    @Override
    public List<ConfigPublisher.Publication> history() throws InterruptedException {
        return ask(this::readHistory, "reading the history of");
    }

    @Override
    public CompletableFuture<ConfigPublisher.Publication> rollbackToAsync(long revision, String author) {
        return context.onCallbackExecutor(rollingBack(revision, author));
    }

    @Override
    public ConfigPublisher.Publication rollbackTo(long revision, String author) throws InterruptedException {
        return awaitWrite(() -> rollingBack(revision, author));
    }

    @Override
    public CompletableFuture<ConfigPublisher.Difference> diffAsync(long from, long to) {
        return context.onCallbackExecutor(context.call(session -> readDifference(session, from, to)));
    }

    @Override
    public ConfigPublisher.Difference diff(long from, long to) throws InterruptedException {
        return ask(session -> readDifference(session, from, to), "comparing revisions of");
    }

    @Override
    public CompletableFuture<ConfigPublisher.Status> statusAsync() {
        return context.onCallbackExecutor(context.call(this::readStatus));
    }

    @Override
    public ConfigPublisher.Status status() throws InterruptedException {
        return ask(this::readStatus, "reading the status of");
    }

    @Override
    public String toString() {
        return printable("publisher of configuration '" + name + "'");
    }

    private CompletableFuture<ConfigPublisher.Publication> publishing(ConfigUpdate update) {
        update.changes().keySet().forEach(this::check);
        return context.call(session -> new Publish(session, keys, update).begin());
    }

    /** Refuses an invalid key before anything is sent. */
    private void check(String key) {
        keys.root().resolve(key);
        if (ConfigTree.isReserved(key)) {
            throw new InvalidKeyException(key, "the first segment of a key must not begin with a dot", 0);
        }
    }

    private CompletableFuture<ConfigPublisher.Publication> rollingBack(long revision, String author) {
        // Checks the author before it reads anything.
        String checked = ConfigUpdate.create().by(author).author();
        return context.call(session -> contentAt(session, revision).thenCompose(content -> {
            ConfigUpdate rollback =
                    ConfigUpdate.replaceAll(content.entries()).by(checked).because("Roll back to revision " + revision);
            return new Publish(session, keys, rollback).begin();
        }));
    }

    private CompletableFuture<ConfigPublisher.Content> readCurrent(Session session) {
        return session.snapshot(keys.root())
                .thenApply(snapshot ->
                        ConfigTree.of(keys.root(), snapshot.entries()).content());
    }

    private CompletableFuture<List<ConfigPublisher.Publication>> readHistory(Session session) {
        return records(session)
                .thenApply(listing -> listing.entries().stream()
                        .flatMap(entry -> record(entry).map(record -> record.publication(entry)).stream())
                        .sorted(Comparator.comparingLong(ConfigPublisher.Publication::number)
                                .reversed())
                        .toList());
    }

    private CompletableFuture<ConfigPublisher.Difference> readDifference(Session session, long from, long to) {
        return contentAt(session, from).thenCombine(contentAt(session, to), ConfigPublisher.Difference::new);
    }

    private CompletableFuture<ConfigPublisher.Status> readStatus(Session session) {
        CompletableFuture<Listing> instances = session.list(keys.status(), Listing.Content.ENTRIES, Read.LATEST);
        return readCurrent(session)
                .thenCombine(
                        instances,
                        (content, listing) -> new ConfigPublisher.Status(
                                content.revision(),
                                listing.entries().stream()
                                        .flatMap(entry -> StatusEntry.parse(entry).stream())
                                        .toList()));
    }

    private CompletableFuture<ConfigPublisher.Content> contentAt(Session session, long revision) {
        return records(session).thenCompose(listing -> {
            Optional<Entry> kept = listing.entries().stream()
                    .filter(entry -> PublicationRecord.revisionOf(entry) == revision)
                    .findFirst();
            return kept.isPresent()
                    ? contentOf(session, kept.get())
                    : readCurrent(session).thenApply(current -> current(current, revision, listing));
        });
    }

    private ConfigPublisher.Content current(ConfigPublisher.Content current, long revision, Listing records) {
        if (current.revision() == revision) {
            return current;
        }
        throw new InvalidConfigException("revision " + revision + " of configuration '" + name
                + "' is not kept; kept are "
                + records.entries().stream().map(PublicationRecord::revisionOf).toList());
    }

    private CompletableFuture<ConfigPublisher.Content> contentOf(Session session, Entry entry) {
        PublicationRecord record = record(entry)
                .orElseThrow(() -> new InvalidConfigException("the record " + entry.key()
                        + " is damaged, or a newer version of Quorate has written it; choose another revision"));
        long revision = record.publication(entry).revision();
        if (record.content().isPresent()) {
            return CompletableFuture.completedFuture(new ConfigPublisher.Content(
                    revision, PublicationRecord.decode(record.content().get())));
        }
        return session.snapshot(keys.archive().child(entry.key().name()))
                .thenApply(archive -> new ConfigPublisher.Content(revision, joined(archive.entries())));
    }

    private static ConfigEntries joined(List<Entry> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Entry part : parts) {
            part.optionalValue().ifPresent(value -> all.writeBytes(value.toByteArray()));
        }
        return PublicationRecord.decode(all.toByteArray());
    }

    private CompletableFuture<Listing> records(Session session) {
        return session.list(keys.history(), Listing.Content.ENTRIES, Read.LATEST);
    }

    private static Optional<PublicationRecord> record(Entry entry) {
        return entry.optionalValue().flatMap(PublicationRecord::parse);
    }

    private <R> R ask(Function<Session, CompletableFuture<R>> question, String what) throws InterruptedException {
        return context.await(what + " configuration '" + name + "'", () -> context.call(question));
    }

    private ConfigPublisher.Publication awaitWrite(Supplier<CompletableFuture<ConfigPublisher.Publication>> write)
            throws InterruptedException {
        return context.awaitChange(
                "publishing configuration '" + name + "'", "check its history before you retry", write);
    }
}
