package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Quorate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UpdateTest extends ModelClients {

    private static final Bytes OWN = Bytes.utf8("own");

    /** Carries out a decision, and returns whether the entry existed when it was made. */
    private boolean existed(Quorate client, Function<Boolean, Update<Boolean>> decision) {
        return await(Update.run(client, KEY, found -> decision.apply(found.isPresent())));
    }

    @Test
    void updateCreatesChangesAndDeletes() {
        Quorate client = open("a");

        assertThat(existed(client, exists -> Update.put(OWN, exists))).isFalse();
        assertThat(valueOf(client, KEY)).contains(OWN);
        assertThat(existed(client, exists -> Update.put(Bytes.EMPTY, exists))).isTrue();
        assertThat(existed(client, Update::keep)).isTrue();
        assertThat(valueOf(client, KEY)).contains(Bytes.EMPTY);
        assertThat(existed(client, Update::delete)).isTrue();
        assertThat(existed(client, Update::delete)).isFalse();
    }

    @Test
    void concurrentUpdatesLoseNothing() {
        List<CompletableFuture<Integer>> lengths = Stream.of(open("a"), open("b"), open("c"), open("d"))
                .map(client -> Update.<Integer>run(client, KEY, found -> {
                    int length = found.map(Entry::value).map(Bytes::size).orElse(0) + 1;
                    return Update.put(Bytes.utf8("x".repeat(length)), length);
                }))
                .toList();

        assertThat(lengths.stream().map(this::await).toList()).containsExactlyInAnyOrder(1, 2, 3, 4);
    }

    @Test
    void decisionToKeepIsMadeOnTheLatestState() {
        Quorate client = openAltered();
        put(client, "there");
        altered.put("get", call -> {
            altered.clear();
            return () -> CompletableFuture.completedFuture(Optional.empty());
        });
        operations.clear();

        assertThat(existed(client, Update::keep)).isTrue();
        assertThat(operations).containsSubsequence("get", "get").doesNotContain("commit");
    }

    @Test
    void eachGuardIsChecked() {
        Quorate client = open("a");
        put(client, "old");
        Guard holds = new Guard.Exists(KEY);
        Guard fails = new Guard.Exists(Key.of("/missing"));

        for (Update<Boolean> update : List.of(
                Update.put(OWN, true).guardedBy(fails).guardedBy(holds),
                Update.delete(true).guardedBy(holds).guardedBy(fails))) {
            assertThatThrownBy(() -> await(Update.run(client, KEY, found -> update)))
                    .isInstanceOf(CommitFailedException.class);
        }
        assertThat(valueOf(client, KEY)).contains(Bytes.utf8("old"));

        await(Update.run(client, KEY, found -> Update.delete(true).guardedBy(holds)));
        assertThat(valueOf(client, KEY)).isEmpty();
    }

    @Test
    void exceptionOfTheFunctionFailsTheUpdate() {
        RuntimeException thrown = new IllegalArgumentException("thrown by the test");

        CompletableFuture<Object> update = Update.run(open("a"), KEY, found -> {
            throw thrown;
        });

        assertThat(await(update.<Object>handle((result, failure) -> failure))).isSameAs(thrown);
    }

    @Test
    void cancelledUpdateDecidesNothing() {
        Quorate client = open("a");
        List<Runnable> waiting = new ArrayList<>();
        CompletableFuture<Boolean> update = Update.run(client, KEY, waiting::add, found -> Update.put(OWN, true));
        eventually(() -> !waiting.isEmpty(), "the entry was read");

        update.cancel(false);
        waiting.forEach(Runnable::run);

        assertThat(valueOf(client, KEY)).isEmpty();
    }
}
