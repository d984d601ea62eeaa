package io.quorate.backup.internal;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.TimeoutExceededException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.internal.client.PlaceSurvey;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.GenerationWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The session through which a backup, a restore or a move reads and writes a namespace. Each method blocks the calling
 * thread.
 *
 * <p>A namespace stores its {@link Generation} in one entry, which also applies to the namespaces below. The generation
 * closes the namespace to clients during a restore or a move, and has an offset that clients add to revisions. This
 * session ignores both: it works in a closed namespace, and shows the backend's own revisions.
 */
final class OpenNamespace implements AutoCloseable {

    /** Begins the owner name of such a session, so that one that a killed command has left counts as no client. */
    static final String OWNER_PREFIX = "backup tool of ";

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
    private boolean isOnCallersBackend = true;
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

    /** Opens a session with the same namespace of another backend. */
    OpenNamespace openOn(Backend other) throws InterruptedException {
        OpenNamespace opened = open(context, other, session.options());
        opened.isOnCallersBackend = false;
        return opened;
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

    /** Returns the time of day by the clock of the options, or else by the client's. */
    Instant now(BackupOptions options) {
        return options.clock().orElse(context.clock()).instant();
    }

    // The place.

    String name() {
        return Place.nameOf(backend, session.options().namespace());
    }

    /** Returns the namespace from the root of the backend. */
    Key location() {
        return session.location().isRoot() ? session.options().namespace() : session.location();
    }

    /**
     * Returns the {@link #location} that a session would have. Opening one creates tables or nodes in some backends.
     */
    static Key locationIn(Backend backend, Key namespace) {
        Key path = pathOf(backend).orElse(Key.ROOT);
        return namespace.isRoot() ? path : path.resolve(namespace.toString().substring(1));
    }

    /** Returns the path of a ZooKeeper URI; empty for a backend whose URI contains no namespace. */
    static Optional<Key> pathOf(Backend backend) {
        String[] parts = backend.address().split("\\?namespace=", 2);
        return parts.length == 2 ? Optional.of(Key.of(parts[1])) : Optional.empty();
    }

    Place place() throws InterruptedException {
        return await("looking for other namespaces", () -> PlaceSurvey.of(backend, session));
    }

    // Generations.

    /**
     * Reads the generation of the namespaces above this one. Also sets the watches for {@link #hasGenerationChanged}.
     */
    Generation readOuter() throws InterruptedException {
        List<Optional<Generation>> nested = await(
                "reading the generation", () -> GenerationWatch.start(session, () -> generationChanged.set(true)));
        // The last element is this namespace's own generation.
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

    /** Reads this namespace's own generation, with the children that record how far a restore or a move has come. */
    Marker marker() throws InterruptedException {
        return new Marker(await("reading the generation", () -> session.snapshot(Generation.KEY)));
    }

    /** Describes a step for the audit log. */
    AuditedAction action(String action, String subject) {
        return context.auditLog().action(action, subject);
    }

    /** Commits a change of the generation, and returns its revision. */
    long change(Commit commit) throws InterruptedException {
        return revisionOf(() -> session.commit(commit));
    }

    /** Commits a change of the generation together with its record in the audit log. */
    long change(Commit commit, AuditedAction action) throws InterruptedException {
        return revisionOf(() -> action.commit(session, commit));
    }

    private long revisionOf(Supplier<CompletableFuture<CommitResult>> commit) throws InterruptedException {
        try {
            return await("changing the generation", commit).revision();
        } catch (CommitFailedException e) {
            throw takenOver();
        }
    }

    static TransferRefusedException takenOver() {
        return new TransferRefusedException(
                "another restore or move has begun here, or an operator has cancelled this one;"
                        + " read the audit log before you run it again");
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

    List<OpenSession> sessions() throws InterruptedException {
        return await("listing the sessions", backend::sessions);
    }

    /** Returns whether a session is this one, or that of the calling client. */
    boolean isOwn(SessionId id) {
        Session caller = context.openSession();
        return id.equals(session.id()) || (caller != null && id.equals(caller.id()) && isOnCallersBackend);
    }

    Duration longestSessionTimeout() throws InterruptedException {
        return sessions().stream()
                .flatMap(open -> open.timeout().stream())
                .reduce(USUAL_SESSION_TIMEOUT, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    /**
     * Waits until some tickets are gone. A client gives them up when it learns of the new generation, and the backend
     * removes those of a client that does not answer.
     */
    void awaitRelease(List<Key> tickets, BackupOptions options) throws InterruptedException {
        if (tickets.isEmpty()) {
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
                options.progress().accept(new Progress(Progress.Phase.WAITING_FOR_HOLDERS, done, tickets.size()));
                pause(POLL_INTERVAL);
            }
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
