package io.quorate.config;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.Listing;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Asks the running instances to check one candidate: writes it into entries that the session owns, waits until each
 * instance has answered or is gone, and removes it. Confined to its own serial executor.
 */
final class CheckRequest implements WatchListener {

    /** Numbers the candidates of one client. */
    private static final class Ids {
        private final AtomicLong last = new AtomicLong();
    }

    private final Session session;
    private final ConfigKeys keys;
    private final ConfigEntries candidate;
    private final Predicate<String> isAsked;
    private final Set<Key> silent;
    private final String id;
    private final Executor executor = new SerialExecutor("the check of a configuration", Runnable::run);
    private final Projection<SortedMap<Key, Entry>> projection = Projection.entries();
    private final CompletableFuture<Answers> result = new CompletableFuture<>();
    private final List<Key> written = new ArrayList<>();

    /** The instances by the keys of their status entries. */
    private final Map<Key, Instance> waiting = new TreeMap<>();

    private final List<AnswerEntry> answers = new ArrayList<>();
    private final Set<String> ignoredKeys = new HashSet<>();

    /**
     * Prepares a request.
     *
     * @param isAsked tests the owner name of an instance
     * @param silent the status entries of instances that the request need not wait for. It adds those that stay silent
     */
    CheckRequest(
            RecipeContext context,
            Session session,
            ConfigKeys keys,
            ConfigEntries candidate,
            Predicate<String> isAsked,
            Set<Key> silent) {
        this.session = session;
        this.keys = keys;
        this.candidate = candidate;
        this.isAsked = isAsked;
        this.silent = silent;
        this.id = session.id() + "-"
                + context.shared(Ids.class, client -> new Ids()).last.incrementAndGet();
    }

    /** Sends the request to the instances in a listing of status entries. The timeout begins once it is written. */
    CompletableFuture<Answers> send(Listing statuses, Duration timeout) {
        for (Entry status : statuses.entries()) {
            StatusEntry.parse(status)
                    .filter(instance -> isAsked.test(instance.owner()))
                    .ifPresent(instance -> {
                        waiting.put(status.key(), instance);
                        ignoredKeys.addAll(instance.ignoredKeys());
                    });
        }
        if (waiting.isEmpty()) {
            finish();
            return result;
        }
        CompletableFuture<?> sent = CompletableFuture.completedFuture(true);
        for (Map.Entry<Key, Bytes> part : CandidateEntries.split(
                        keys.candidates(), id, candidate, session.capabilities())
                .entrySet()) {
            sent = sent.thenComposeAsync(before -> write(part.getKey(), part.getValue()), executor);
        }
        return sent.thenComposeAsync(all -> collect(timeout), executor)
                .whenCompleteAsync((collected, failure) -> remove(), executor);
    }

    private CompletableFuture<CommitResult> write(Key key, Bytes value) {
        written.add(key);
        return session.commit(Commit.builder().createOwned(key, value).build());
    }

    private CompletableFuture<Answers> collect(Duration timeout) {
        Watch watch = session.watch(keys.status(), Watch.Scope.SUBTREE, this);
        Timer timer = new Timer(session, executor);
        timer.set(timeout, this::onTimeout);
        return result.whenCompleteAsync(
                (collected, failure) -> {
                    timer.cancel();
                    watch.close();
                },
                executor);
    }

    /** Reads again, so that a publisher that was disconnected or paused does not miss a refusal. */
    private void onTimeout() {
        session.snapshot(keys.status())
                .whenCompleteAsync(
                        (snapshot, failure) -> {
                            if (failure == null) {
                                read(snapshot.entries().stream().collect(Collectors.toMap(Entry::key, entry -> entry)));
                                finish();
                            } else {
                                result.completeExceptionally(failure);
                            }
                        },
                        executor);
    }

    @Override
    public void onBatch(WatchBatch batch) {
        executor.execute(() -> {
            read(projection.apply(batch));
            if (silent.containsAll(waiting.keySet())) {
                finish();
            }
        });
    }

    @Override
    public void onEnd(QuorateException cause) {
        result.completeExceptionally(cause);
    }

    private void read(Map<Key, Entry> entries) {
        for (Key status : List.copyOf(waiting.keySet())) {
            String owner = requireNonNull(waiting.get(status)).owner();
            Optional<AnswerEntry> answer = Optional.ofNullable(
                            entries.get(keys.status().child(status.name() + AnswerEntry.suffix(id))))
                    .flatMap(entry -> AnswerEntry.parse(entry, owner, candidate));
            answer.ifPresent(answers::add);
            if (answer.isPresent() || !entries.containsKey(status)) {
                waiting.remove(status);
            }
        }
    }

    private void finish() {
        silent.addAll(waiting.keySet());
        result.complete(new Answers(
                answers.stream()
                        .sorted(Comparator.comparing(entry -> entry.answer().owner()))
                        .toList(),
                waiting.values().stream().map(Instance::owner).sorted().toList(),
                ignoredKeys));
    }

    private void remove() {
        for (Key key : written) {
            Failures.retryUntilServed(
                    session, () -> session.commit(Commit.builder().delete(key).build()));
        }
    }
}
