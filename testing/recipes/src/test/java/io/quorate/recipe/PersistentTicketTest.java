package io.quorate.recipe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.spi.testing.ServiceState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PersistentTicketTest extends ModelClients {

    /** Each client watches the generation of its namespace. */
    private static final int GENERATION_WATCH = 1;

    private static final Bytes FIRST = Bytes.utf8("first");
    private static final Bytes SECOND = Bytes.utf8("second");

    private final AtomicInteger joins = new AtomicInteger();

    private PersistentTicket joining(Quorate client) {
        PersistentTicket ticket = new PersistentTicket(
                client.context(), Runnable::run, "a member", KEY, "m", FIRST, joins::incrementAndGet);
        ticket.join();
        return ticket;
    }

    private Key keyOf(PersistentTicket ticket, int expectedJoins) {
        eventually(() -> joins.get() == expectedJoins, "there is a ticket");
        return requireNonNull(ticket.ticket()).key();
    }

    @Test
    void lostTicketIsReplacedWithTheLatestValue() {
        Quorate client = open("a");
        PersistentTicket ticket = joining(client);
        Key first = keyOf(ticket, 1);
        ticket.update(SECOND);
        await(ticket.whenWritten());

        await(client.commitAsync(Commit.builder().delete(first).build()));
        assertThat(valueOf(client, keyOf(ticket, 2))).contains(SECOND);

        fixture().expire(session(client));
        assertThat(valueOf(client, keyOf(ticket, 3))).contains(SECOND);
        assertThat(fixture().audit()).isEqualTo(new ServiceState(1, 1, 1 + GENERATION_WATCH));
    }

    @Test
    void valueThatChangesDuringTheJoinIsWritten() {
        Quorate client = open("a");
        PersistentTicket ticket = joining(client);

        ticket.update(SECOND);
        await(ticket.whenWritten());

        assertThat(valueOf(client, keyOf(ticket, 1))).contains(SECOND);
    }

    @Test
    void updatesDuringAWriteBecomeOne() {
        Quorate client = openAltered();
        PersistentTicket ticket = joining(client);
        Key key = keyOf(ticket, 1);

        List.of("a", "b", "c").forEach(value -> ticket.update(Bytes.utf8(value)));
        assertThat(ticket.whenWritten()).isNotDone();
        await(ticket.whenWritten());

        assertThat(valueOf(client, key)).contains(Bytes.utf8("c"));
        assertThat(operations).filteredOn("commit"::equals).hasSize(2);
    }

    @Test
    void refusedWriteIsRepeated() {
        Quorate client = openAltered();
        PersistentTicket ticket = joining(client);
        Key key = keyOf(ticket, 1);

        refuse("commit");
        ticket.update(SECOND);
        altered.clear();
        await(ticket.whenWritten());

        assertThat(valueOf(client, key)).contains(SECOND);
    }

    @Test
    void oldValueIsWrittenAgainAfterAnUnknownOutcome() {
        Quorate client = openAltered();
        PersistentTicket ticket = joining(client);
        Key key = keyOf(ticket, 1);
        altered.put(
                "commit",
                call -> () -> ((CompletableFuture<?>) call.get())
                        .thenCompose(
                                done -> CompletableFuture.failedFuture(new OutcomeUnknownException("lost", null))));
        ticket.update(SECOND);
        altered.clear();
        settle();

        ticket.update(FIRST);
        await(ticket.whenWritten());

        assertThat(valueOf(client, key)).contains(FIRST);
    }

    @Test
    void refusedJoinIsRepeatedAndReported() {
        Quorate client = openAltered();
        refuseAtOnce("enqueueAll");
        PersistentTicket ticket = joining(client);
        assertThat(ticket.lastFailure()).isPresent();

        refuse("enqueueAll");
        time().advance(Duration.ofSeconds(1));
        assertThat(ticket.ticket()).isNull();
        altered.clear();

        keyOf(ticket, 1);
        assertThat(ticket.lastFailure()).isEmpty();
    }

    @Test
    void ticketThatCannotBeWatchedIsReleased() {
        refuseAtOnce("watch(ENTRY)");
        PersistentTicket ticket = joining(openAltered());

        settle();
        assertThat(ticket.ticket()).isNull();
        assertThat(ticket.lastFailure()).isPresent();
        assertThat(fixture().audit().sessionEntries()).isZero();

        altered.clear();
        keyOf(ticket, 1);
    }

    @Test
    void closeReleasesTheTicketAndItsWatch() {
        PersistentTicket ticket = joining(open("a"));
        keyOf(ticket, 1);

        CompletableFuture<Void> gone = ticket.close();
        assertThat(gone).isNotDone();
        assertThat(ticket.ticket()).isNull();
        await(gone);
        time().advance(MINUTE);

        assertThat(ticket.close()).isCompleted();
        assertThat(fixture().audit()).isEqualTo(new ServiceState(1, 0, GENERATION_WATCH));
    }

    @Test
    void closeDuringTheJoinLeavesNoTicket() {
        PersistentTicket ticket = joining(open("a"));
        CompletableFuture<Void> written = ticket.whenWritten();

        CompletableFuture<Void> gone = ticket.close();
        assertThat(gone).isNotDone();
        await(gone);

        assertThat(written).isCompletedExceptionally();
        assertThat(joins).hasValue(0);
        assertThat(fixture().audit().sessionEntries()).isZero();
    }

    @Test
    void closeWithoutASessionCompletesAtOnce() {
        assertThat(joining(openLazily("a")).close()).isCompleted();
        settle();

        assertThat(fixture().audit().sessionEntries()).isZero();
    }

    @Test
    void closeDuringAPauseEndsTheRetries() {
        refuse("enqueueAll");
        PersistentTicket ticket = joining(openAltered());
        settle();

        await(ticket.close());
        operations.clear();
        time().advance(MINUTE);

        assertThat(operations).doesNotContain("enqueueAll");
    }

    @Test
    void updateReachesTheNextTicketThoughAnOldWriteIsPending() {
        Quorate client = openAltered();
        PersistentTicket ticket = joining(client);
        Key first = keyOf(ticket, 1);
        CompletableFuture<Object> oldWrite = new CompletableFuture<>();
        altered.put("commit", call -> () -> oldWrite);
        ticket.update(Bytes.utf8("overtaken"));
        altered.clear();
        await(client.commitAsync(Commit.builder().delete(first).build()));
        Key next = keyOf(ticket, 2);

        ticket.update(SECOND);
        oldWrite.completeExceptionally(refusal());
        await(ticket.whenWritten());

        assertThat(valueOf(client, next)).contains(SECOND);
        assertThat(recipeWatches()).isOne();
    }
}
