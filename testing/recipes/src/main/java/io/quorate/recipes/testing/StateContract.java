package io.quorate.recipes.testing;

import static io.quorate.recipes.testing.HandleTable.BRIEFLY;
import static io.quorate.recipes.testing.HandleTable.LONG;
import static io.quorate.recipes.testing.HandleTable.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.group.Membership;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.RecipeState;
import io.quorate.recipes.testing.Handle.Setup;
import io.quorate.recipes.testing.SampleCalls.Limits;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a state ends with the entry that it reports. The outage test takes each recipe with a state and each
 * watcher from {@link HandleTable}, so it covers a new one without a change.
 */
public abstract class StateContract extends RecipeContract {

    /** All recipes share one client, so that the test waits for only one session timeout. */
    @ParameterizedTest
    @EnumSource(names = {"CUT", "HANG"})
    final void noRecipeIsActiveOnceOthersCanMissIt(FaultKind outage) {
        fixture().require(outage);
        assumeTrue(
                outage == FaultKind.HANG || fixture().virtualTime().isEmpty(),
                "in the model, the attempts to reconnect keep a cut session alive");
        Quorate client = open("client");
        Quorate other = open("other");
        List<RecipeHandle> recipes = startAll(new Setup(fixture(), client, () -> other));
        Membership member = client.joinGroup("another", Bytes.EMPTY);
        await(member.whenWritten());
        eventually(() -> inState(recipes, RecipeState.ACTIVE).equals(recipes), "all recipes are active");
        Session session = session(client);
        // The other client gets this lock as soon as the service has ended the session.
        await(client.lock("witness").acquireAsync());
        CompletableFuture<List<RecipeHandle>> joiningAtExpiry =
                other.lock("witness").acquireAsync().thenApply(lease -> inState(recipes, RecipeState.JOINING));

        if (outage == FaultKind.CUT) {
            fixture().cut(session);
        } else {
            fixture().hang(session);
        }
        List<RecipeHandle> joining = await(joiningAtExpiry);
        boolean hasNumber = member.joined().isPresent();
        CompletableFuture<Void> listed = member.whenWritten();
        boolean wasListed = listed.isDone();
        Session latest = client.context().openSession();
        fixture().restore(session);

        assumeTrue(latest == null || latest.equals(session), "the client has evaded the outage with a new session");
        assertThat(joining).as("the recipes that are joining").containsExactlyElementsOf(recipes);
        assertThat(hasNumber).as("the member has a number").isFalse();
        assertThat(wasListed).as("the wait for the member is over").isFalse();
        await(listed);
        eventually(() -> inState(recipes, RecipeState.JOINING).isEmpty(), "all recipes have joined again or ended");
    }

    private static List<RecipeHandle> startAll(Setup setup) {
        List<RecipeHandle> recipes = HandleTable.rows()
                .filter(row ->
                        RecipeHandle.class.isAssignableFrom(row.type) || Watcher.class.isAssignableFrom(row.type))
                .map(row -> (RecipeHandle) row.create.apply(setup))
                .toList();
        for (RecipeHandle recipe : recipes) {
            if (recipe instanceof CompetingRecipe competing) {
                competing.start();
            }
        }
        return recipes;
    }

    private static List<RecipeHandle> inState(List<RecipeHandle> recipes, RecipeState state) {
        return recipes.stream().filter(recipe -> recipe.state() == state).toList();
    }

    @Test
    final void memberWithADeletedEntryAwaitsTheNewOne() throws InterruptedException {
        AtomicBoolean isRefused = new AtomicBoolean();
        Quorate client = open(
                AlteredBackend.of(
                        fixture().backend(),
                        (operation, call) -> isRefused.get() && operation.equals("enqueueAll")
                                ? CompletableFuture.failedFuture(new BackendUnavailableException("refused", null))
                                : call.get()),
                options("client"));
        Membership member = client.joinGroup(NAME, Bytes.EMPTY);
        member.await(LONG);
        Key group = RecipeKeys.ofQueue(client, RecipeRoots.GROUPS, NAME);
        Key entry = await(session(client).list(group, Listing.Content.KEYS, Read.LATEST))
                .keys()
                .get(0);

        isRefused.set(true);
        await(client.commitAsync(Commit.builder().delete(entry).build()));
        eventually(() -> member.state() == RecipeState.JOINING, "the member has noticed the loss");

        assertThatThrownBy(() -> member.await(BRIEFLY)).isInstanceOf(TimeoutExceededException.class);
        isRefused.set(false);
        member.await(LONG);
        assertThat(member.joined()).isPresent();
    }

    @Test
    final void configWatcherIsGoneWhenCloseReturns() {
        assertGoneAfter(ConfigWatcher::close);
    }

    @Test
    final void configWatcherIsGoneWhenCloseReturnsInACallback() {
        assumeRealTime();
        assertGoneAfter(watcher -> {
            CompletableFuture<Boolean> closed = new CompletableFuture<>();
            var unused = watcher.onChange(change -> {
                watcher.close();
                closed.complete(true);
            });
            await(closed);
        });
    }

    private void assertGoneAfter(Consumer<ConfigWatcher<?>> close) {
        ConfigPublisher publisher = open("other").configPublisher(NAME);
        AtomicBoolean isRemoved = new AtomicBoolean();
        Quorate client = open(
                AlteredBackend.of(
                        fixture().backend(),
                        (operation, call) -> operation.equals("dequeue")
                                ? ((CompletableFuture<?>) call.get()).whenComplete((done, e) -> isRemoved.set(true))
                                : call.get()),
                options("client"));
        ConfigWatcher<?> watcher = listedWatcher(client, publisher);

        close.accept(watcher);

        assertThat(isRemoved).as("the backend has confirmed the removal").isTrue();
        assertThat(await(publisher.statusAsync()).instances()).isEmpty();
        await(publisher.deleteAsync());
    }

    @Test
    final void configWatcherClosesOnAnInterruptedThread() {
        ConfigPublisher publisher = open("other").configPublisher(NAME);
        ConfigWatcher<?> watcher = listedWatcher(open("client"), publisher);

        Thread.currentThread().interrupt();
        watcher.close();

        assertThat(Thread.interrupted()).as("the interrupt is still set").isTrue();
        eventually(() -> await(publisher.statusAsync()).instances().isEmpty(), "the watcher is gone");
    }

    @Test
    final void configWatcherClosesInAnOutage() {
        fixture().require(FaultKind.CUT);
        ConfigPublisher publisher = open("other").configPublisher(NAME);
        Quorate client = open("client");
        ConfigWatcher<?> watcher = listedWatcher(client, publisher);
        Session session = session(client);
        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");

        watcher.close();

        fixture().restore(session);
        eventually(() -> await(publisher.statusAsync()).instances().isEmpty(), "the watcher is gone");
    }

    private ConfigWatcher<?> listedWatcher(Quorate client, ConfigPublisher publisher) {
        await(publisher.publishAsync(ConfigUpdate.create().set("limit", "1").force()));
        ConfigWatcher<?> watcher = ConfigWatcher.builder(NAME, Limits.class).start(client);
        await(watcher.awaitAsync(snapshot -> true));
        eventually(() -> !await(publisher.statusAsync()).instances().isEmpty(), "the watcher is listed");
        return watcher;
    }
}
