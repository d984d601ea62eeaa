package io.quorate.recipes.testing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AccessDeniedException;
import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.ModelClients;
import io.quorate.recipes.testing.RecipeUse.Call;
import io.quorate.recipes.testing.RecipeUse.Promise;
import io.quorate.spi.Backend;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.value.ValueCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Counts the bytes of the values that each feature reads, beside some stored data and beside ten times as much. A
 * listing of {@link Listing.Content#KEYS} counts with its values, because ZooKeeper transfers them.
 */
final class ReadVolumeTest extends ModelClients {

    private static final int FEW = 3;
    private static final String NAME = "shop";
    private static final String LARGE = "x".repeat(10_000);

    /** These return a part of each stored value, and a backend cannot read a part. */
    private static final Set<String> NEED_ALL_VALUES = Set.of("historyAsync", "auditLogAsync");

    private interface Refusal {
        @Nullable
        Exception ofListing(Key parent, Listing.Content content);
    }

    private Refusal refusal = (parent, content) -> null;
    private long bytes;

    static Stream<Named<RecipeUse>> uses() {
        return Stream.of(
                        RecipeUse.all().stream(),
                        methodsOf(Admin.class, (client, name) -> client.admin()),
                        methodsOf(ConfigPublisher.class, Quorate::configPublisher),
                        Stream.of(
                                use(
                                        "rollback",
                                        (client, name) ->
                                                client.configPublisher(name).publishAsync(ConfigUpdate.rollbackTo(1))),
                                use(
                                        "diff",
                                        (client, name) ->
                                                client.configPublisher(name).diffAsync(1, 2)),
                                use("parts", (client, name) -> latch(client).countedPartsAsync()),
                                use("reset", (client, name) -> latch(client).resetAsync())))
                .flatMap(uses -> uses)
                .map(use -> Named.of(use.label(), use));
    }

    /** Returns a use for each asynchronous method without parameters. */
    private static <T> Stream<RecipeUse> methodsOf(Class<T> type, BiFunction<Quorate, String, T> target) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getReturnType() == CompletableFuture.class && method.getParameterCount() == 0)
                .filter(method -> !NEED_ALL_VALUES.contains(method.getName()))
                .sorted(Comparator.comparing(Method::getName))
                .map(method -> use(method.getName(), (client, name) -> {
                    try {
                        return (CompletableFuture<?>) method.invoke(target.apply(client, name));
                    } catch (ReflectiveOperationException e) {
                        throw new LinkageError(method.getName(), e);
                    }
                }));
    }

    private static RecipeUse use(String label, Call call) {
        return new RecipeUse(label, Promise.NONE, (rival, name) -> completedFuture(() -> {}), call);
    }

    private static DistributedCountDownLatch latch(Quorate client) {
        return DistributedCountDownLatch.of(client, "large", 100);
    }

    @ParameterizedTest
    @MethodSource("uses")
    void bytesReadDoNotGrowWithOtherValues(RecipeUse use) {
        long few = bytesRead(use, FEW);
        long many = bytesRead(use, 10 * FEW);

        // The head of a configuration lists the numbers of its revisions, and each task has a small entry.
        assertThat(many).as("%s: bytes, after %d", use.label(), few).isLessThan(few + LARGE.length() / 5);
    }

    @Test
    void emptyPollDoesNotReadTheDelayedTasks() throws InterruptedException {
        Quorate client = openCounted(Key.ROOT);
        TaskQueue queue = TaskQueue.builder(NAME).retryDelay(MINUTE, MINUTE).build(client);
        for (int i = 0; i < FEW; i++) {
            await(queue.putAsync(Bytes.of(new byte[1000])));
        }
        for (Optional<TaskLease> next = queue.poll(Duration.ZERO); next.isPresent(); next = queue.poll(Duration.ZERO)) {
            await(next.get().closeAsync());
        }
        settle();
        bytes = 0;

        Optional<TaskLease> task = queue.poll(Duration.ZERO);

        assertThat(task).isEmpty();
        assertThat(bytes).isLessThan(1000);
    }

    @Test
    void catalogListsKeysIfThereAreTooManyNames() {
        store(open("writer"), FEW);
        refusal = (parent, content) -> content == Listing.Content.NAMES ? Listing.tooManyNames(parent) : null;

        Admin.Catalog catalog = await(openCounted(Key.ROOT).admin().catalogAsync());

        assertThat(catalog.names(Admin.Kind.ATOMIC_VALUE)).hasSize(FEW);
    }

    @Test
    void catalogSkipsABranchThatItMayNotRead() {
        store(open("writer"), FEW);
        refusal =
                (parent, content) -> parent.name().equals("large~") ? new AccessDeniedException("denied", null) : null;

        Admin.Catalog catalog = await(openCounted(Key.ROOT).admin().catalogAsync());

        assertThat(catalog.names(Admin.Kind.ATOMIC_VALUE)).hasSize(FEW);
        assertThat(catalog.names(Admin.Kind.TASK_QUEUE)).isEmpty();
    }

    @Test
    void sessionsShowEntriesBesideTheSkippedValues() {
        Quorate client = open("client");
        store(client, FEW);
        Key own = Key.of("/own");
        await(client.commitAsync(Commit.builder().createOwned(own, Bytes.EMPTY).build()));
        LockLease lease = await(client.lock(NAME).acquireAsync());
        TaskLease task = await(TaskQueue.builder("large/tasks").build(client).takeAsync());
        List<Key> owned = await(session(client).snapshot(Key.ROOT)).entries().stream()
                .filter(Entry::isSessionOwned)
                .map(Entry::key)
                .toList();

        assertThat(await(client.admin().sessionsAsync()))
                .singleElement()
                .satisfies(open -> assertThat(open.entries()).hasSize(3).isEqualTo(owned));
        await(task.closeAsync());
        await(lease.closeAsync());
    }

    private long bytesRead(RecipeUse use, int count) {
        Key namespace = Key.of("/with-" + count);
        Quorate rival = open("rival", options -> options.namespace(namespace));
        // These uses need a configuration of their own kind.
        String name = Set.of("config", "rollout").contains(use.label()) ? "other" : NAME;
        store(rival, count);
        Quorate client = openCounted(namespace);
        Runnable giveWay = await(use.rival().apply(rival, name));
        bytes = 0;

        CompletableFuture<?> call = use.call().apply(client, name);
        settle();
        giveWay.run();
        await(call);
        settle();
        return bytes;
    }

    /** Stores revisions, atomic values, tasks, parts of a latch and audit records. */
    private void store(Quorate client, int count) {
        for (int i = 0; i < count; i++) {
            ConfigUpdate update = ConfigUpdate.create().set("text", LARGE + i).keepHistory(100);
            await(client.configPublisher(NAME).publishAsync(update));
            await(client.atomicValue("large-" + i, ValueCodec.text(), "").updateAndGetAsync(old -> LARGE));
            await(TaskQueue.builder("large/tasks").build(client).putAsync(Bytes.utf8(LARGE)));
            await(latch(client).countDownAsync("part-" + i));
            Key part = DistributedCountDownLatch.ROOT.child("large").child("part-" + i);
            Key record = AuditLog.ROOT.child("applications").child("record-" + i);
            await(client.commitAsync(Commit.builder()
                    .update(part, Bytes.utf8("x".repeat(100)))
                    .create(record, Bytes.utf8(LARGE))
                    .build()));
        }
    }

    private Quorate openCounted(Key namespace) {
        Backend backend = fixture().backend();
        Backend counted = proxy(Backend.class, (method, arguments) -> {
            Object result = invoke(method, backend, arguments);
            return method.getName().equals("open") && result instanceof CompletableFuture<?> opening
                    ? opening.thenApply(session -> counting((Session) session))
                    : result;
        });
        return open(counted, options("counted").namespace(namespace));
    }

    private Session counting(Session session) {
        return proxy(Session.class, (method, arguments) -> {
            Exception refused = method.getName().equals("list")
                    ? refusal.ofListing((Key) arguments[0], (Listing.Content) arguments[1])
                    : null;
            if (refused != null) {
                return CompletableFuture.failedFuture(refused);
            }
            if (method.getName().equals("watch")) {
                WatchListener listener = (WatchListener) arguments[2];
                arguments[2] = proxy(WatchListener.class, (callback, events) -> {
                    Stream.of(events).forEach(this::count);
                    return invoke(callback, listener, events);
                });
            } else if (method.getName().equals("list") && arguments[1] == Listing.Content.KEYS) {
                var unused = session.list((Key) arguments[0], Listing.Content.ENTRIES, Read.ANY)
                        .thenAccept(this::count);
            }
            Object result = invoke(method, session, arguments);
            if (result instanceof CompletableFuture<?> reply) {
                var unused = reply.thenAccept(this::count);
            }
            return result;
        });
    }

    private void count(@Nullable Object read) {
        if (read instanceof Entry entry) {
            bytes += entry.optionalValue().orElse(Bytes.EMPTY).size();
        } else if (read instanceof Optional<?> found) {
            found.ifPresent(this::count);
        } else if (read instanceof Listing listing) {
            listing.entries().forEach(this::count);
        } else if (read instanceof Snapshot snapshot) {
            snapshot.entries().forEach(this::count);
        } else if (read instanceof WatchBatch batch) {
            batch.changes().forEach(this::count);
        } else if (read instanceof WatchBatch.Change.Put put) {
            count(put.entry());
        }
    }

    private interface Handler {
        @Nullable
        Object handle(Method method, Object[] arguments) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> handler.handle(method, arguments == null ? new Object[0] : arguments)));
    }

    private static @Nullable Object invoke(Method method, Object target, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
