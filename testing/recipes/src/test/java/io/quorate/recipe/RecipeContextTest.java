package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class RecipeContextTest extends ModelClients {

    private final List<String> calls = new ArrayList<>();

    private record Inner(RecipeContext context) {}

    private record Outer(Inner inner) {}

    private Supplier<CompletableFuture<?>> action(String name, CompletableFuture<?> end) {
        return () -> {
            calls.add(name);
            return end;
        };
    }

    private Supplier<CompletableFuture<?>> action(String name) {
        return action(name, CompletableFuture.completedFuture(true));
    }

    @Test
    void eachClientHasOneSharedObjectOfAClass() {
        RecipeContext context = open("a").context();

        Outer outer = context.forParts().shared(Outer.class, own -> new Outer(own.shared(Inner.class, Inner::new)));

        assertThat(outer.inner().context()).isSameAs(context);
        assertThat(context.shared(Inner.class, Inner::new)).isSameAs(outer.inner());
        assertThat(open("b").context().shared(Inner.class, Inner::new)).isNotSameAs(outer.inner());
    }

    @Test
    void partsEmitNothing() {
        List<QuorateListener.Event> events = new ArrayList<>();
        RecipeContext context =
                open("a", options -> options.listener(events::add)).context();
        RecipeContext parts = context.forParts();

        context.emit(new QuorateListener.EventsDropped(1));
        parts.emit(new QuorateListener.EventsDropped(2));
        settle();

        assertThat(context.hasListener()).isTrue();
        assertThat(parts.hasListener()).isFalse();
        assertThat(events)
                .contains(new QuorateListener.EventsDropped(1))
                .doesNotContain(new QuorateListener.EventsDropped(2));
    }

    @Test
    void eachListenerReceivesAnEventOnceIfAnotherThrows() {
        List<QuorateListener.Event> events = new ArrayList<>();
        QuorateListener listener = events::add;
        QuorateListener throwing = event -> {
            throw refusal();
        };
        Quorate client = open(
                "a", options -> options.listener(throwing).listener(listener).listener(listener));

        client.context().emit(new QuorateListener.EventsDropped(1));
        settle();

        assertThat(events).containsOnlyOnce(new QuorateListener.EventsDropped(1));
    }

    @Test
    void partsStayOpenWhileTheClientIsClosing() {
        Quorate client = open("a");
        RecipeContext parts = client.context().forParts();
        CompletableFuture<Boolean> task = new CompletableFuture<>();
        client.context().onClose(action("owner", task));
        parts.onClose(action("part"));

        CompletableFuture<Void> closed = client.closeAsync();
        parts.ensureNotClosing();
        client.context().ensureNotClosed();
        assertThatThrownBy(client.context()::ensureNotClosing).isInstanceOf(SessionClosedException.class);
        task.complete(true);
        await(closed);

        assertThatThrownBy(parts::ensureNotClosing).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(parts::ensureNotClosed).isInstanceOf(SessionClosedException.class);
        assertThat(calls).containsExactly("owner");
    }

    @Test
    void clientClosesInThreeSteps() {
        Quorate client = open("a");
        RecipeContext context = client.context();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<Boolean> second = new CompletableFuture<>();
        context.beforeSessionCloses(session -> calls.add("third: " + session.state()));
        context.onCloseLast(action("second", second));
        context.onClose(action("first", first));

        CompletableFuture<Void> closed = client.closeAsync();
        context.onClose(action("late"));
        settle();
        assertThat(calls).containsExactly("first", "late");
        first.completeExceptionally(refusal());
        settle();
        assertThat(calls).containsExactly("first", "late", "second");
        second.complete(true);
        await(closed);

        assertThat(calls).containsExactly("first", "late", "second", "third: CONNECTED");
    }

    @Test
    void subscriptionForgetsOnlyItsOwnAction() {
        Quorate client = open("a");
        Supplier<CompletableFuture<?>> action = action("twice");
        client.context().onClose(action);
        client.context().onClose(action).close();
        client.context().onCloseLast(action("forgotten")).close();

        await(client.closeAsync());

        assertThat(calls).containsExactly("twice");
    }

    @Test
    @SuppressWarnings("NullAway") // A recipe of a user may return null.
    void faultyActionsDoNotStopTheOthers() {
        Quorate client = open("a");
        RecipeContext context = client.context();
        context.onClose(() -> null);
        context.onClose(() -> {
            throw refusal();
        });
        context.onClose(action("first"));
        context.beforeSessionCloses(session -> {
            throw refusal();
        });
        context.beforeSessionCloses(session -> calls.add("third"));

        await(client.closeAsync());

        assertThat(calls).containsExactly("first", "third");
    }

    @Test
    void callThatIsCancelledBeforeItsSessionNeverBegins() {
        openLazily("a")
                .context()
                .call(session -> CompletableFuture.completedFuture(calls.add("begun")))
                .cancel(false);

        settle();

        assertThat(calls).isEmpty();
    }

    @Test
    void timeoutOfAChangeLeavesItsOutcomeUnknown() {
        RecipeContext context = open("a").context();
        CompletableFuture<Boolean> read = new CompletableFuture<>();

        assertThatThrownBy(() -> context.await("reading", () -> read)).isInstanceOf(TimeoutExceededException.class);
        assertThat(read).isCancelled();
        assertThatThrownBy(() -> context.awaitChange("writing", "read first", CompletableFuture::new))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageEndingWith("read first")
                .hasCauseInstanceOf(TimeoutExceededException.class);
    }

    @Test
    void onlyTheUsersOwnThreadsMayBlock() {
        RecipeContext context = open("a").context();
        CompletableFuture<Boolean> inCallback = context.onCallbackExecutor(CompletableFuture.completedFuture(true))
                .thenApply(done -> context.mayBlock());
        CompletableFuture<Boolean> onEventLoop = CompletableFuture.supplyAsync(
                context::mayBlock, await(context.session()).eventLoop());

        assertThat(context.mayBlock()).isTrue();
        assertThat(await(inCallback)).isFalse();
        assertThat(await(onEventLoop)).isFalse();
    }
}
