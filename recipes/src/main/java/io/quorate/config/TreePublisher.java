package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.InvalidKeyException;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Durations;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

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
        return context.onCallbackExecutor(run(update, Publish::begin));
    }

    @Override
    public ConfigPublisher.Publication publish(ConfigUpdate update) throws InterruptedException {
        return context.awaitChange(
                "publishing configuration '" + name + "'",
                "check its history before you retry",
                timeoutOf(update),
                () -> run(update, Publish::begin));
    }

    @Override
    public CompletableFuture<ConfigCheck> checkAsync(ConfigUpdate update) {
        return context.onCallbackExecutor(run(update, Publish::checkOnly));
    }

    @Override
    public ConfigCheck check(ConfigUpdate update) throws InterruptedException {
        Duration timeout = timeoutOf(update);
        return context.await(
                timeout,
                () -> run(update, Publish::checkOnly),
                () -> new TimeoutExceededException(
                        "checking configuration '" + name + "'", timeout, "the backend did not answer"));
    }

    @Override
    public CompletableFuture<Boolean> withdrawCanaryAsync() {
        return context.onCallbackExecutor(context.call(this::withdraw));
    }

    @Override
    public boolean withdrawCanary() throws InterruptedException {
        return context.awaitChange(
                "withdrawing the canary of configuration '" + name + "'",
                "withdraw it again",
                () -> context.call(this::withdraw));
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
        return publishAsync(ConfigUpdate.rollbackTo(revision).by(author));
    }

    @Override
    public ConfigPublisher.Publication rollbackTo(long revision, String author) throws InterruptedException {
        return publish(ConfigUpdate.rollbackTo(revision).by(author));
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

    private <R> CompletableFuture<R> run(ConfigUpdate update, Function<Publish, CompletableFuture<R>> step) {
        update.changes().keySet().forEach(this::requireValid);
        return context.call(session -> step.apply(new Publish(context, reader(session), update)));
    }

    /** Refuses an invalid key before anything is sent. */
    private void requireValid(String key) {
        keys.root().resolve(key);
        if (ConfigTree.isReserved(key)) {
            throw new InvalidKeyException(key, "the first segment of a key must not begin with a dot", 0);
        }
    }

    private CompletableFuture<ConfigPublisher.Content> readCurrent(Session session) {
        return reader(session).tree().thenApply(ConfigTree::content);
    }

    private CompletableFuture<List<ConfigPublisher.Publication>> readHistory(Session session) {
        return reader(session).publications();
    }

    private CompletableFuture<ConfigPublisher.Difference> readDifference(Session session, long from, long to) {
        return reader(session)
                .contentAt(from)
                .thenCombine(reader(session).contentAt(to), ConfigPublisher.Difference::new);
    }

    private CompletableFuture<ConfigPublisher.Status> readStatus(Session session) {
        CompletableFuture<Listing> instances = session.list(keys.status(), Listing.Content.ENTRIES, Read.LATEST);
        return reader(session)
                .tree()
                .thenCombine(
                        instances,
                        (tree, listing) -> new ConfigPublisher.Status(
                                tree.content().revision(), StatusEntry.instances(listing), CanaryEntry.read(tree)));
    }

    private CompletableFuture<Boolean> withdraw(Session session) {
        return reader(session)
                .tree()
                .thenCompose(tree -> CanaryEntry.removal(tree)
                        .map(removal -> session.commit(
                                        Commit.builder().op(removal).build())
                                .thenApply(removed -> CanaryEntry.read(tree).isPresent())
                                .exceptionallyCompose(Failures.ifOutdated(() -> withdraw(session))))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private ConfigHistory reader(Session session) {
        return new ConfigHistory(session, name, keys);
    }

    private <R> R ask(Function<Session, CompletableFuture<R>> question, String what) throws InterruptedException {
        return context.await(what + " configuration '" + name + "'", () -> context.call(question));
    }

    private Duration timeoutOf(ConfigUpdate update) {
        return Durations.capped(context.operationTimeout())
                .plus(update.checkTimeout().orElse(Duration.ZERO));
    }
}
