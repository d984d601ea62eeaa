package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.group.Membership;
import io.quorate.spi.TicketName;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchBatch.Change;
import io.quorate.support.Allocations;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The projections that recipes build on. An initial batch replaces all that they knew. */
final class ProjectionTest {

    private static final Key ROOT = Key.of("/things");
    private static final Key A = RecipeKeys.of(ROOT, "a");
    private static final Key B = RecipeKeys.of(ROOT, "eu/b");

    @Test
    void byNameShowsEachRecipeThatIsNotEmpty() {
        var all = Projection.byName(ROOT, key -> Projection.entries());
        Change first = put(A.child("x"), 1);
        Change second = put(B.child("y"), 2);

        var both = all.apply(batch(true, put(ROOT, 1), first, second));
        assertThat(both).containsOnlyKeys("a", "eu/b");
        assertThat(both.get("eu/b")).containsOnlyKeys(second.key());
        assertThat(all.apply(batch(true, first, second)))
                .as("nothing has changed")
                .isSameAs(both);

        assertThat(all.apply(batch(false, new Change.Removed(first.key())))).containsOnlyKeys("eu/b");
        assertThat(all.apply(batch(true, first))).containsOnlyKeys("a");
        assertThat(all.apply(batch(false, put(B, 3))).get("eu/b")).containsOnlyKeys(B);
        assertThat(all.apply(batch(false, second)).get("eu/b")).containsOnlyKeys(B, second.key());
        assertThat(all.apply(batch(false, new Change.Removed(A)))).containsOnlyKeys("eu/b");
    }

    @Test
    void ticketsAreOrderedByTheirCreationAndOtherKeysIgnored() {
        OrderedTickets<Key> tickets = new OrderedTickets<>(A, Entry::key);
        Key x = ticket(A, 0);
        Key y = ticket(A, 1);

        assertThat(tickets.apply(batch(false, put(x, 9), put(y, 5)))).isTrue();
        assertThat(tickets.apply(batch(false, put(ticket(B, 0), 1), put(A.child("z"), 2), new Change.Removed(B))))
                .isFalse();
        assertThat(tickets.apply(put(y, 5))).as("a changed value").isTrue();
        assertThat(tickets.list()).containsExactly(y, x);

        assertThat(tickets.apply(put(y, 12))).as("created again").isTrue();
        assertThat(tickets.list()).containsExactly(x, y);
        assertThat(tickets.apply(new Change.Removed(x))).isTrue();
        assertThat(tickets.first()).contains(y);
        assertThat(tickets.size()).isOne();

        assertThat(tickets.apply(batch(true))).isTrue();
        assertThat(tickets.first()).isEmpty();
        tickets.apply(put(y, 15));
        assertThat(tickets.list()).containsExactly(y);
    }

    @Test
    void entriesStayTheSameObjectIfABatchChangesNothing() {
        var entries = Projection.entries();
        var first = entries.apply(batch(true, put(A, 1)));

        assertThat(entries.apply(batch(false, put(B, 2), new Change.Removed(B), put(A, 1))))
                .isSameAs(first);
        assertThat(entries.apply(batch(false, put(B, 3)))).containsOnlyKeys(A, B);
        assertThat(first).containsOnlyKeys(A);
    }

    @Test
    void changeOfAnEntryDoesNotCopyTheOthers() {
        assertThat(bytesToFollow(3_000, Projection.entries()))
                .isLessThan(15 * bytesToFollow(300, Projection.entries()));
    }

    @Test
    void newMemberOfAGroupDoesNotCopyTheOthers() {
        assertThat(bytesToFollow(10_000, Membership.projection(A)))
                .isLessThan(15 * bytesToFollow(1_000, Membership.projection(A)));
    }

    /** Returns the bytes that a projection allocates while tickets appear one after another. */
    private static long bytesToFollow(int tickets, Projection<?> projection) {
        long before = Allocations.ofThisThread();
        for (int i = 0; i < tickets; i++) {
            Entry entry = new Entry(ticket(A, i), Bytes.EMPTY, i + 1, i + 1, new SessionId(1), Instant.EPOCH);
            projection.apply(batch(false, new Change.Put(entry)));
        }
        return Allocations.ofThisThread() - before;
    }

    private static Key ticket(Key queue, int sequence) {
        return queue.child(new TicketName("x", "0".repeat(32), sequence).toString());
    }

    private static Change put(Key key, long created) {
        return new Change.Put(new Entry(key, Bytes.EMPTY, created, created, null, Instant.EPOCH));
    }

    private static WatchBatch batch(boolean initial, Change... changes) {
        return new WatchBatch(20, initial, false, List.of(changes));
    }
}
