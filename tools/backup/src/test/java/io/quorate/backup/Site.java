package io.quorate.backup;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SurveySupport;
import io.quorate.spi.testing.ModelService;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** A model backend with its own revisions. Tests arrange its entries, and give it the features of real backends. */
final class Site {

    /** Sees the calls of backups, restores and moves. */
    AlteredBackend.Interceptor interceptor = (target, method, arguments, call) -> call.get();

    Function<Session, BackupSupport> support = session -> new BackupSupport() {};

    private final VirtualTime time;
    private final String name;
    private final Backend model;
    private final Session raw;
    private final Map<String, Backups> backupsByNamespace = new HashMap<>();
    private final List<Session> opened = new ArrayList<>();
    private final Map<Key, List<Session>> sessionsByPath = new HashMap<>();

    Site(VirtualTime time, String name) {
        this.time = time;
        this.name = name;
        this.model = new ModelService(time).newBackend();
        this.raw = time.await(model.open(
                SessionOptions.builder("test").timeout(Duration.ofMinutes(1)).build()));
    }

    Backend backend() {
        return AlteredBackend.intercepting(model, (target, method, arguments, call) -> {
            if (method.equals("address")) {
                return name;
            }
            if (method.equals("unwrap") && arguments.contains(BackupSupport.class)) {
                return Optional.of(support.apply((Session) target));
            }
            return interceptor.answer(target, method, arguments, () -> switch (method) {
                case "open" -> open((SessionOptions) requireNonNull(arguments.get(0)), opened);
                case "sessions" -> completedFuture(namedSessions());
                default -> call.get();
            });
        });
    }

    private CompletableFuture<Session> open(SessionOptions options, List<Session> into) {
        return model.open(options).thenApply(session -> {
            into.add(session);
            return session;
        });
    }

    /** The model itself lists no owner names. */
    private List<OpenSession> namedSessions() {
        return opened.stream()
                .filter(session -> !session.state().isTerminal())
                .map(session -> new OpenSession(
                        session.id(), Optional.of(session.options().ownerName()), Optional.empty(), List.of()))
                .toList();
    }

    /** Returns a backend that has a path in its URI and knows no owner names, as ZooKeeper's. */
    Backend withPath(String path) {
        List<Session> sessions = sessionsByPath.computeIfAbsent(Key.of(path), unused -> new ArrayList<>());
        return AlteredBackend.intercepting(model, (target, method, arguments, call) -> switch (method) {
            case "address" -> name + "?namespace=" + path;
            case "sessions" -> completedFuture(List.of());
            case "open" -> {
                SessionOptions options = (SessionOptions) requireNonNull(arguments.get(0));
                Key namespace = options.namespace().segments().stream().reduce(Key.of(path), Key::child, (a, b) -> b);
                yield open(options.toBuilder().namespace(namespace).build(), sessions);
            }
            case "options" -> {
                SessionOptions options = (SessionOptions) call.get();
                String below = options.namespace().toString().substring(path.length());
                yield options.toBuilder()
                        .namespace(below.isEmpty() ? Key.ROOT : Key.of(below))
                        .build();
            }
            case "unwrap" -> arguments.contains(SurveySupport.class) ? Optional.of(tree(sessions)) : call.get();
            default -> call.get();
        });
    }

    private SurveySupport tree(List<Session> sessions) {
        return new SurveySupport() {
            @Override
            public CompletableFuture<List<Key>> children(Key parent) {
                if (parent.toString().endsWith("/quorate/sessions")) {
                    Key path = parent.parent().flatMap(Key::parent).orElseThrow();
                    return completedFuture(sessionsByPath.getOrDefault(path, List.of()).stream()
                            .map(session -> parent.child(
                                    "%016x-0".formatted(session.id().value())))
                            .toList());
                }
                return raw.list(parent, Listing.Content.KEYS, Read.LATEST).thenApply(Listing::keys);
            }

            @Override
            public CompletableFuture<List<SessionId>> sessions() {
                return completedFuture(sessions.stream()
                        .filter(session -> !session.state().isTerminal())
                        .map(Session::id)
                        .toList());
            }
        };
    }

    /** Lets the commits that match fail without an effect. */
    void failCommits(Predicate<Commit> which, Throwable failure) {
        interceptor = (target, method, arguments, call) ->
                method.equals("commit") && which.test((Commit) requireNonNull(arguments.get(0)))
                        ? failedFuture(failure)
                        : call.get();
    }

    void heal() {
        interceptor = (target, method, arguments, call) -> call.get();
    }

    // ---- clients

    Quorate.Builder builder(String owner, String namespace) {
        return Quorate.builder()
                .ownerName(owner)
                .namespace(Key.of(namespace))
                .sessionTimeout(Duration.ofMinutes(1))
                .marksNamespace(false)
                .callbackExecutor(time.newEventLoop(owner));
    }

    Backups backups() {
        return backups("/shop");
    }

    /** Returns the operations for a namespace. With this owner name, their client's session counts as no client. */
    Backups backups(String namespace) {
        return backupsByNamespace.computeIfAbsent(
                namespace,
                unused -> Backups.of(builder("backup tool of an operator", namespace)
                        .openLazily(backend())
                        .admin()));
    }

    Quorate client(String owner, String namespace) {
        return client(owner, namespace, backend());
    }

    Quorate client(String owner, String namespace, Backend backend) {
        return time.await(builder(owner, namespace).openAsync(backend));
    }

    long token(String namespace) {
        Quorate client = client("holder", namespace);
        long token = time.await(client.lock("orders").acquireAsync()).token();
        time.await(client.closeAsync());
        return token;
    }

    /** Takes a ticket in a session that ignores restores and moves. */
    Key stubbornTicket(String queue) {
        return time.await(raw.enqueueAll(List.of(Key.of(queue)), "lock", null, false))
                .get(0)
                .key();
    }

    long sessionsOfCommands() {
        return namedSessions().stream()
                .filter(session -> session.owner().orElse("").startsWith("backup tool of backup tool"))
                .count();
    }

    // ---- entries, by their keys from the root

    void commit(Commit.Builder commit) {
        time.await(raw.commit(commit.build()));
    }

    void put(String path, String value) {
        Key key = Key.of(path);
        commit(
                entry(path).isPresent()
                        ? Commit.builder().update(key, Bytes.utf8(value))
                        : Commit.builder().create(key, Bytes.utf8(value)));
    }

    void delete(String path) {
        commit(Commit.builder().delete(Key.of(path)));
    }

    Optional<Entry> entry(String path) {
        return time.await(raw.get(Key.of(path), Read.LATEST));
    }

    List<Entry> entries(String path) {
        return time.await(raw.snapshot(Key.of(path))).entries();
    }

    /** Returns all values that are not empty, apart from generations and audit logs. */
    Map<String, String> data() {
        Map<String, String> values = new TreeMap<>();
        entries("/")
                .forEach(entry -> values.put(
                        entry.key().toString(),
                        entry.optionalValue().orElse(Bytes.EMPTY).utf8()));
        values.entrySet()
                .removeIf(entry ->
                        entry.getKey().contains("~") || entry.getValue().isEmpty());
        return values;
    }

    Generation generation() {
        return entry("/shop/~generation")
                .flatMap(entry -> Generation.parse(entry.value()))
                .orElse(Generation.FIRST);
    }

    boolean serves() {
        return generation().state() == Generation.State.ACTIVE;
    }

    void setGeneration(String namespace, Generation.State state, long offset) {
        String location = state == Generation.State.MOVED || state == Generation.State.MOVING ? "elsewhere" : "";
        put(
                Key.of(namespace).child("~generation").toString(),
                new Generation(state, offset, offset, "other", location)
                        .format()
                        .utf8());
    }
}
