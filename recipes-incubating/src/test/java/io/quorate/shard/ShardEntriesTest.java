package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.TicketName;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The stored form of a service, which other releases read as well, and its limits. */
class ShardEntriesTest {

    private final ShardKeys keys = new ShardKeys(Key.of("/shards/carts"));
    private final ShardView view = new ShardView(keys);
    private long revision;

    @Test
    void planAndNoteKeepTheirCompactFormat() {
        Plan plan = new Plan(
                8,
                List.of(
                        new Plan.Slot("a", 11, Duration.ofSeconds(1), List.of(0, 1, 2, 5), 0),
                        new Plan.Slot("b", 12, Duration.ZERO, List.of(3, 6, 7), 2)));

        assertThat(plan.format())
                .isEqualTo(
                        Bytes.utf8(
                                "quorate shards 1\nshards=8\nmember0=a\t11\t1000\t0-2,5\nmember1=b\t12\t0\t3,6-7\nrestarts1=2\n"));
        assertThat(ShardMember.note("a", 8, 1, Duration.ZERO, 0, Set.of()))
                .isEqualTo(Bytes.utf8("quorate shard member 1\nname=a\nshards=8\nweight=1\nreturnGraceMillis=0\n"));
    }

    @Test
    void largestServiceCanBeConfiguredAndRead() {
        assertThatCode(() -> ShardOwner.builder("carts", 4096).weight(1).weight(1_000))
                .doesNotThrowAnyException();
        assertThat(Ranges.parse("0-4095")).hasSize(4096);
        assertThatIllegalArgumentException().isThrownBy(() -> Ranges.parse("0-4096"));
        for (int shards : new int[] {1, 4096}) {
            assertThat(Plan.parse(new Plan(shards, List.of()).format()).shards())
                    .isEqualTo(shards);
        }
    }

    /** Each watcher allocates a list of that size. */
    @Test
    void planWithAnImpossibleNumberOfShardsIsDamaged() {
        for (int shards : new int[] {-1, 0, 4097, Integer.MAX_VALUE}) {
            assertThatIllegalArgumentException().isThrownBy(() -> Plan.parse(new Plan(shards, List.of()).format()));
        }
    }

    @Test
    void newSessionForgetsEntriesThatWereDeletedMeanwhile() {
        apply(true, put(keys.plan(), new Plan(1, List.of()).format()), ticket(keys.owners(0)));
        assertThat(view.plan()).isPresent();
        assertThat(view.owner(0)).isPresent();

        apply(true);

        assertThat(view.plan()).isEmpty();
        assertThat(view.owner(0)).isEmpty();
    }

    @Test
    void foreignQueuesNeitherOwnNorHideAShard() {
        apply(true, ticket(keys.owners().child("backup")), ticket(keys.owners().child("00")));
        assertThat(view.owner(0)).isEmpty();

        assertThat(apply(false, ticket(keys.owners(0))))
                .as("an owner changes neither plan nor members")
                .isFalse();
        assertThat(view.owner(0)).isPresent();
    }

    private boolean apply(boolean initial, WatchBatch.Change... changes) {
        return view.apply(new WatchBatch(revision, initial, false, List.of(changes)));
    }

    private WatchBatch.Change ticket(Key queue) {
        return put(queue.child(new TicketName("x", "0".repeat(32), 1).toString()), Bytes.utf8(""));
    }

    private WatchBatch.Change put(Key key, Bytes value) {
        revision++;
        return new WatchBatch.Change.Put(new Entry(key, value, revision, revision, new SessionId(1), Instant.EPOCH));
    }
}
