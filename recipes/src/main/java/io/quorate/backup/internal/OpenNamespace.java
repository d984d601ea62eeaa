package io.quorate.backup.internal;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.TimeoutExceededException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.recipe.GenerationWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A session of its own with a namespace, in any {@link Generation}. It shows the backend's revisions. Each method
 * blocks the calling thread.
 */
final class OpenNamespace implements AutoCloseable {

    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Most clients have a shorter timeout, and neither the embedded backend nor a default ZooKeeper grants more. */
    private static final Duration USUAL_SESSION_TIMEOUT = Duration.ofSeconds(60);

    /** Receives the pages of an export. */
    @FunctionalInterface
    interface PageReader {
        void read(Export.Page page) throws IOException;
    }

    final Session session;
    final BackupSupport support;

    private final RecipeContext context;
    private final Backend backend;
    private final AtomicBoolean generationChanged = new AtomicBoolean();
    private Generation outer = Generation.FIRST;

    private OpenNamespace(RecipeContext context, Backend backend, Session session) {
        this.context = context;
        this.backend = backend;
        this.session = session;
        this.support = session.unwrap(BackupSupport.class).orElseGet(() -> new BackupSupport() {});
    }

    static OpenNamespace open(RecipeContext context, Backend backend, SessionOptions options)
            throws InterruptedException {
        context.ensureNotClosing();
        Session session = await(context, "opening a session", () -> backend.open(options));
        OpenNamespace namespace = new OpenNamespace(context, backend, session);
        try {
            namespace.outer = namespace.readOuter();
            return namespace;
        } catch (Throwable e) {
            namespace.close();
            throw e;
        }
    }

    /** Opens a further session with the same namespace. */
    OpenNamespace openAnother() throws InterruptedException {
        return open(context, backend, session.options());
    }

    <T> T await(String what, Supplier<CompletableFuture<T>> operation) throws InterruptedException {
        context.ensureNotClosing();
        return await(context, what, operation);
    }

    private static <T> T await(RecipeContext context, String what, Supplier<CompletableFuture<T>> operation)
            throws InterruptedException {
        Duration timeout = Collections.max(List.of(context.operationTimeout(), MIN_TIMEOUT));
        return context.await(
                timeout,
                operation,
                () -> new TimeoutExceededException(what, timeout, "the backend did not answer; run this again"));
    }

    void pause(Duration time) throws InterruptedException {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        context.schedule(time, () -> over.complete(true));
        await("a pause", () -> over);
    }

    long nanos() {
        return context.ticker().nanos();
    }

    // Generations.

    /** Reads the generation of the namespaces above this one. */
    Generation readOuter() throws InterruptedException {
        List<Optional<Generation>> nested = await(
                "reading the generation", () -> GenerationWatch.start(session, () -> generationChanged.set(true)));
        return GenerationWatch.combine(nested.subList(0, nested.size() - 1));
    }

    /** Returns the generation that the namespaces above this one had when this session began. */
    Generation outer() {
        return outer;
    }

    /** Returns whether a restore or a move has changed a generation since this session began. */
    boolean hasGenerationChanged() {
        return generationChanged.get();
    }

    /**
     * The namespace's own generation.
     *
     * @param entry empty in the first generation
     * @param revision a revision of the backend at which this was true, and no earlier than the call that read it
     */
    record Marker(Optional<Entry> entry, long revision) {

        /**
         * Returns the generation. One that cannot be read counts as an unfinished restore, which a new one replaces.
         */
        Generation generation() {
            return entry.map(found -> Generation.parse(found.value())
                            .orElse(Generation.FIRST.in(Generation.State.RESTORING, "", "")))
                    .orElse(Generation.FIRST);
        }

        /** Returns the change to another generation, which fails if the entry has changed meanwhile. */
        Op changeTo(Generation next) {
            return entry.isPresent()
                    ? new Op.Update(Generation.KEY, next.format(), entry.get().modRevision())
                    : new Op.Create(Generation.KEY, next.format(), Op.Lifetime.PERSISTENT);
        }
    }

    Marker marker() throws InterruptedException {
        Snapshot snapshot = await("reading the generation", () -> session.snapshot(Generation.KEY));
        return new Marker(snapshot.entry(Generation.KEY), snapshot.revision());
    }

    /** Commits a change of the generation, and returns its revision. */
    long change(Commit commit) throws InterruptedException {
        try {
            return await("changing the generation", () -> session.commit(commit))
                    .revision();
        } catch (CommitFailedException e) {
            throw takenOver();
        }
    }

    static TransferRefusedException takenOver() {
        return new TransferRefusedException("another restore or move has begun in this namespace; let that one finish");
    }

    // Entries.

    void export(PageReader reader) throws IOException, InterruptedException {
        Optional<Export> paged = support.export();
        if (paged.isEmpty()) {
            List<Export.Item> all = await("reading all entries", () -> session.snapshot(Key.ROOT)).entries().stream()
                    .map(entry -> new Export.Item(entry, List.of()))
                    .toList();
            reader.read(new Export.Page(all, Map.of(), 0, true));
            return;
        }
        try (Export export = paged.get()) {
            Export.Page page;
            do {
                page = await("reading entries", export::next);
                reader.read(page);
            } while (!page.isLast());
        }
    }

    // Clients.

    Duration longestSessionTimeout() throws InterruptedException {
        return await("listing the sessions", backend::sessions).stream()
                .flatMap(open -> open.timeout().stream())
                .reduce(USUAL_SESSION_TIMEOUT, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    /**
     * Waits until some tickets are gone. A client gives them up when it learns of the new generation, and the backend
     * removes those of a client that does not answer.
     */
    void awaitRelease(List<Key> tickets, BackupOptions options) throws InterruptedException {
        if (options.clientsStopped() || tickets.isEmpty()) {
            return;
        }
        // A change of leader can double the time until a session expires.
        Duration limit =
                options.longestSessionTimeout().orElse(longestSessionTimeout()).multipliedBy(2);
        long begun = nanos();
        for (int done = 0; done < tickets.size(); done++) {
            Key ticket = tickets.get(done);
            while (await("reading a ticket", () -> session.get(ticket, Read.SYNCED))
                    .isPresent()) {
                if (nanos() - begun > limit.toNanos()) {
                    throw new TransferRefusedException("a client still has the ticket " + ticket + " after "
                            + limit.toSeconds() + " s; stop that client, and run this again");
                }
                options.progress().accept(new Progress(Progress.Step.WAITING_FOR_HOLDERS, done, tickets.size()));
                pause(POLL_INTERVAL);
            }
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
