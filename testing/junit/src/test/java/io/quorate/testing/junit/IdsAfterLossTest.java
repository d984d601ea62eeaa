package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.recipe.IdClock;
import io.quorate.value.IdGenerator;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new id generator begins above the ids of one whose backend is lost. Each ensemble begins at the same instant. */
final class IdsAfterLossTest {

    private static final String NAME = "orders";

    /** Returns the first id of an empty backend, when the client's clock is ahead by the given time. */
    private static long firstIdAfter(Duration time, long floor) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, 1)) {
            VirtualClient process = ensemble.client("new");
            process.skewClock(time);
            try (Quorate client = process.quorate()) {
                return IdGenerator.of(client, NAME, floor).next();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000, 1L << 60})
    void newBackendBeginsAboveTheIdsOfALostOne(long floor) throws InterruptedException {
        assertThat(firstIdAfter(Duration.ofSeconds(1), floor)).isGreaterThan(firstIdAfter(Duration.ZERO, floor));
    }

    @Test
    void sameSeedGivesTheSameIds() throws InterruptedException {
        assertThat(firstIdAfter(Duration.ZERO, 0)).isEqualTo(firstIdAfter(Duration.ZERO, 0));
    }

    @Test
    void idsFitIntoJavaScriptNumbersUntil2053() throws InterruptedException {
        assertThat(firstIdAfter(Duration.ofDays(23 * 365 + 6), 0)).isLessThan(1L << 53);
    }

    /** An earlier release adds the stored offset to each revision, and has stored 0. */
    @Test
    void existingGeneratorKeepsItsOffset() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, 1);
                Quorate client = ensemble.client("a").quorate()) {
            long revision = client.commit(Commit.builder()
                            .create(Key.of("/ids/orders"), Bytes.utf8("0"))
                            .create(Key.of("/id-floors/orders"), Bytes.utf8("0"))
                            .build())
                    .revision();

            assertThat(client.idGenerator(NAME).next() / IdGenerator.BLOCK_SIZE).isBetween(revision, revision + 10);
        }
    }

    @Test
    void generatorIsDeletedOnlyIfANewOneBeginsAboveIt() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, 1);
                Quorate client = ensemble.client("a").quorate();
                Quorate next = ensemble.client("b").quorate()) {
            long first = client.idGenerator(NAME).next();
            IdGenerator.of(client, "imported", 1L << 60).next();
            ensemble.clock().advance(Duration.ofMillis(100));

            assertThat(client.admin().delete(Admin.Kind.ID_GENERATOR, NAME)).isTrue();
            assertThat(next.idGenerator(NAME).next()).isGreaterThan(first + 2 * IdGenerator.BLOCK_SIZE);
            assertThatThrownBy(() -> client.admin().delete(Admin.Kind.ID_GENERATOR, "imported"))
                    .hasMessageContaining("floor");
        }
    }

    /** The revisions have overtaken the clock, as those of ZooKeeper do at an election. */
    @Test
    void generatorAheadOfTheClockLeavesOnlyItsOffset() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, 1);
                Quorate client = ensemble.client("a").quorate();
                Quorate next = ensemble.client("b").quorate()) {
            Key other = Key.of("/other");
            client.commit(Commit.builder().create(other, Bytes.EMPTY).build());
            Commit write = Commit.builder().update(other, Bytes.EMPTY).build();
            for (int i = 0; i < 20; i++) {
                ensemble.await(CompletableFuture.allOf(Stream.generate(() -> client.commitAsync(write))
                        .limit(500)
                        .toArray(CompletableFuture<?>[]::new)));
            }
            Bytes offset = Bytes.utf8(
                    Long.toString(IdClock.count(ensemble.await(client.context().session()))));
            Key entry = Key.of("/ids/orders");
            Key copy = Key.of("/id-floors/orders");
            long lastBlock = Long.parseLong(offset.utf8())
                    + client.commit(Commit.builder()
                                    .create(entry, offset)
                                    .create(copy, offset)
                                    .build())
                            .revision();

            assertThat(client.admin().delete(Admin.Kind.ID_GENERATOR, NAME)).isTrue();
            assertThat(client.admin().delete(Admin.Kind.ID_GENERATOR, NAME)).isFalse();

            assertThat(client.get(entry)).isEmpty();
            assertThat(client.get(copy)).isPresent();
            assertThat(next.idGenerator(NAME).next() / IdGenerator.BLOCK_SIZE).isGreaterThan(lastBlock);
        }
    }
}
