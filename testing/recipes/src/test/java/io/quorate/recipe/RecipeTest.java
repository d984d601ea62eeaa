package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RecipeTest extends ModelClients {

    /** A recipe whose test decides when its tasks have stopped and when its entries are gone. */
    private static class Manual extends Recipe {
        final List<String> calls = new ArrayList<>();
        CompletableFuture<Boolean> entries = CompletableFuture.completedFuture(true);
        CompletableFuture<Boolean> tasks = CompletableFuture.completedFuture(true);

        Manual(RecipeHost host) {
            super(host, "thing", "a\nb");
        }

        @Override
        protected void onStart() {
            calls.add("start");
        }

        @Override
        protected CompletableFuture<?> onClose() {
            calls.add("close");
            return entries;
        }

        @Override
        protected CompletableFuture<?> whenStopped() {
            return tasks;
        }
    }

    @Test
    void recipeStartsOnceAndClosesOnce() {
        Manual recipe = new Manual(open("a"));
        assertThat(recipe.state()).isEqualTo(RecipeState.NEW);

        recipe.begin();
        assertThat(recipe.state()).isEqualTo(RecipeState.ACTIVE);
        assertThat(recipe.lastFailure()).isEmpty();
        assertThatIllegalStateException().isThrownBy(recipe::begin).withMessageContaining("started already");

        recipe.close();
        recipe.close();
        assertThat(recipe.closeAsync()).isCompleted();
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSED);
        assertThat(recipe.calls).containsExactly("start", "close");
    }

    @Test
    void descriptionEscapesTheName() {
        Manual recipe = new Manual(open("a"));

        assertThat(recipe.name()).isEqualTo("a\nb");
        assertThat(recipe.toString()).startsWith("thing 'a").endsWith("b'").doesNotContain("\n");
    }

    @Test
    void closedRecipeDoesNotStart() {
        Manual recipe = new Manual(open("a"));
        recipe.close();

        assertThatIllegalStateException().isThrownBy(recipe::begin).withMessageContaining("is closed");
        assertThat(recipe.calls).containsExactly("close");
    }

    @Test
    void startIsSkippedIfTheCloseOvertakesIt() {
        Manual recipe = new Manual(open("a"));

        recipe.serialExecutor().execute(() -> {
            recipe.begin();
            recipe.closeAsync();
        });

        assertThat(recipe.calls).containsExactly("close");
    }

    @Test
    void recipeOfAClosedClientDoesNotStart() {
        Quorate client = open("a");
        Manual recipe = new Manual(client);
        await(client.closeAsync());

        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSED);
        assertThatThrownBy(recipe::begin).isInstanceOf(SessionClosedException.class);
        assertThat(recipe.calls).isEmpty();
    }

    @Test
    void closeAsyncWaitsForTasksAndEntries() {
        Manual recipe = new Manual(open("a"));
        recipe.tasks = new CompletableFuture<>();
        recipe.entries = new CompletableFuture<>();

        recipe.closeAsync().cancel(false);
        CompletableFuture<Void> closed = recipe.closeAsync();
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSING);
        recipe.tasks.completeExceptionally(refusal());
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSED);
        assertThat(closed).isNotDone();

        recipe.entries.completeExceptionally(refusal());
        assertThat(closed).isCompleted();
    }

    @Test
    void closeWaitsForTasksButNotForEntries() {
        Manual recipe = new Manual(open("a"));
        recipe.tasks = new CompletableFuture<>();
        recipe.entries = new CompletableFuture<>();
        time().after(MINUTE, () -> recipe.tasks.complete(true));

        recipe.close();

        assertThat(recipe.tasks).isDone();
    }

    @Test
    void interruptEndsTheWaitOfCloseAndStaysSet() {
        Manual recipe = new Manual(open("a"));
        recipe.tasks = new CompletableFuture<>();

        Thread.currentThread().interrupt();
        recipe.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSING);
    }

    @Test
    void closeInACallbackDoesNotWait() {
        Manual recipe = new Manual(open("a"));
        recipe.tasks = new CompletableFuture<>();
        Listeners<String> listeners = recipe.newListeners();
        listeners.add(event -> {
            recipe.close();
            recipe.calls.add(event);
        });

        listeners.notify("returned");
        settle();

        assertThat(recipe.calls).containsExactly("close", "returned");
    }

    @Test
    void closeOnTheSerialExecutorDoesNotWaitForItself() {
        Manual recipe = new Manual(open("a"));
        recipe.begin();
        // Ends a wait that should not happen.
        Subscription rescue = time().after(MINUTE, Thread.currentThread()::interrupt);
        long begun = time().ticker().nanos();

        recipe.serialExecutor().execute(recipe::close);

        rescue.close();
        assertThat(Thread.interrupted()).isFalse();
        assertThat(time().ticker().nanos()).isEqualTo(begun);
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSED);
    }

    @Test
    void clientKeepsItsSessionUntilTheTasksHaveStopped() {
        Quorate client = open("a");
        Manual recipe = new Manual(client);
        recipe.tasks = new CompletableFuture<>();
        recipe.entries = new CompletableFuture<>();
        recipe.begin();

        CompletableFuture<Void> closed = client.closeAsync();
        put(client, "last words");
        assertThat(recipe.state()).isEqualTo(RecipeState.CLOSING);
        assertThatThrownBy(recipe::ensureOpen).isInstanceOf(SessionClosedException.class);
        assertThat(closed).isNotDone();

        recipe.tasks.complete(true);
        await(closed);
    }

    @Test
    void clientClosesAlthoughARecipeThrows() {
        Quorate client = open("a");
        Manual recipe = new Manual(client) {
            @Override
            protected CompletableFuture<?> onClose() {
                throw new IllegalStateException("a bug in the recipe");
            }
        };
        recipe.begin();

        await(client.closeAsync());

        assertThat(recipe.closeAsync()).isCompleted();
    }

    @Test
    void timersRunUntilTheRecipeHasClosed() {
        Manual recipe = new Manual(open("a"));
        recipe.entries = new CompletableFuture<>();
        recipe.newTimer().set(MINUTE, () -> recipe.calls.add("while closing"));
        recipe.newTimer().set(MINUTE.multipliedBy(2), () -> recipe.calls.add("after closing"));

        recipe.close();
        time().advance(MINUTE);
        recipe.entries.complete(true);
        time().advance(MINUTE.multipliedBy(2));

        assertThat(recipe.calls).containsExactly("close", "while closing");
    }

    @Test
    void thenPassesTheResultOrTheUnwrappedFailure() {
        Manual recipe = new Manual(open("a"));
        QuorateException failure = refusal();
        List<Object> seen = new ArrayList<>();

        recipe.serialExecutor().execute(() -> {
            recipe.then(CompletableFuture.completedFuture("result"), seen::add, seen::add);
            recipe.then(CompletableFuture.failedFuture(failure).copy(), seen::add, seen::add);
            seen.add("end of the task");
        });

        assertThat(seen).containsExactly("end of the task", "result", failure);
    }

    @Test
    void beforeCloseRunsInTheCallThoughTheSerialExecutorIsBusy() {
        List<String> calls = new ArrayList<>();
        Recipe recipe = new Recipe(open("a"), "thing", "a") {
            @Override
            protected void onStart() {}

            @Override
            protected void beforeClose() {
                calls.add("before");
            }

            @Override
            protected CompletableFuture<?> onClose() {
                calls.add("close");
                return CompletableFuture.completedFuture(true);
            }
        };

        recipe.serialExecutor().execute(() -> {
            recipe.closeAsync();
            recipe.close();
        });

        assertThat(calls).containsExactly("before", "before", "close");
    }
}
