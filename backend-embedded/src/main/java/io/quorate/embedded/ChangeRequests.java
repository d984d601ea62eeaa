package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.spi.kit.Blocking;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the leader to change the members of the ensemble. It repeats each request until the committed list has the
 * result, because a request is lost if the leader changes. The ensemble's loop calls {@link #update}; any thread may
 * add a request, or fail all of them. Only the loop changes the fields of a pending request.
 *
 * <p>Adding a voter takes two steps. The change is <i>begun</i> when the list has the member without a vote, and
 * <i>complete</i> when it has caught up and votes. All other changes are complete as soon as they are begun. A member
 * is <i>excluded</i> while the leader does not let it follow.
 */
final class ChangeRequests {

    /**
     * Completes and checks a change once the member knows the present list. The loop calls it, so it must not block.
     */
    interface Preparation {

        /** Returns the change to ask for. The future fails with the reason against it. */
        CompletableFuture<MemberChange> prepare(MemberList present);
    }

    /** Writes the audit record of a change that the ensemble has committed. It must not block. */
    interface Recorder {
        CompletableFuture<?> record(MemberChange change, MemberList before);
    }

    /**
     * A requested change.
     *
     * @param log gets the request and its result
     * @param text says which process was asked, by whom and for what
     */
    record Request(
            Logger log,
            String text,
            Preparation preparation,
            @Nullable Recorder recorder) {

        Request(Logger log, String text, Preparation preparation) {
            this(log, text, preparation, null);
        }

        Request recordedBy(Recorder audit) {
            return new Request(log, text, preparation, audit);
        }

        /** Returns a request that needs no preparation. */
        static Request of(Logger log, String text, MemberChange change) {
            return new Request(log, text, present -> CompletableFuture.completedFuture(change));
        }
    }

    /** A request that is not complete. */
    private static final class Pending {
        final Request asked;

        @Nullable
        CompletableFuture<MemberChange> prepared;

        /** The members against which the change was checked. */
        MemberList preparedFor = MemberList.UNCHANGED;

        /** How many more ticks a new request waits for an excluded member, which may just have been added again. */
        int excludedTicks = EXCLUDED_TIMEOUT_TICKS;

        final CompletableFuture<Void> done = new CompletableFuture<>();

        /** Whether the committed list has the new member, which does not vote yet. */
        boolean begun;

        /** The members when the leader was last asked; {@code null} if there is nothing left to record. */
        @Nullable
        MemberList before;

        CompletableFuture<?> recorded = CompletableFuture.completedFuture(true);

        /** How many more ticks a complete change waits for its audit record. */
        int recordTicks = RECORD_TIMEOUT_TICKS;

        /** The number of ticks until the leader is asked again. */
        int ticks;

        /** Runs the request's dependent stages, because they may block. */
        final ClosableEventLoop eventLoop;

        Pending(Request asked, ClosableEventLoop eventLoop) {
            this.asked = asked;
            this.eventLoop = eventLoop;
        }
    }

    private static final int RECORD_TIMEOUT_TICKS = 20 * MemberHost.TICKS_PER_ELECTION;
    private static final int EXCLUDED_TIMEOUT_TICKS = 5 * MemberHost.TICKS_PER_ELECTION;

    private final Queue<Pending> all = new ConcurrentLinkedQueue<>();

    /** Why no request is answered any more, or {@code null}. */
    private volatile @Nullable RuntimeException end;

    /**
     * Returns a future that completes when the ensemble has the change, or with the reason why the leader refuses it.
     *
     * @param eventLoop completes the future, and then ends
     */
    CompletableFuture<Void> add(Request asked, ClosableEventLoop eventLoop) {
        asked.log().info("{}", asked.text());
        Pending request = new Pending(asked, eventLoop);
        all.add(request);
        // Check after adding: a concurrent fail may already have emptied the queue.
        RuntimeException over = end;
        if (over != null) {
            fail(over);
        }
        return request.done;
    }

    /** Called on each tick. */
    void update(Member member) {
        all.removeIf(request -> request.done.isDone());
        if (member.lifecycle() == Lifecycle.HALTED) {
            fail(new IllegalStateException("member " + member.id() + " has halted: look at its status"));
        } else if (member.isServing()) {
            all.forEach(request -> prepareAndAsk(member, request));
        } else if (!all.isEmpty()) {
            member.alerts().exclusion().ifPresent(this::failWhileExcluded);
        }
    }

    /** Fails the requests while the leader refuses this member. Otherwise they might take effect days later. */
    private void failWhileExcluded(String reason) {
        for (Pending request : all) {
            if (request.prepared != null || request.excludedTicks-- <= 0) {
                fail(request, reason + ". Check the list of members, and use another member for this change");
            }
        }
    }

    private void prepareAndAsk(Member member, Pending request) {
        CompletableFuture<MemberChange> prepared =
                request.prepared == null ? prepare(member, request) : request.prepared;
        try {
            if (prepared.isDone()) {
                ask(member, request, Blocking.join(prepared));
            }
        } catch (CompletionException e) {
            fail(request, String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
        }
    }

    private static CompletableFuture<MemberChange> prepare(Member member, Pending request) {
        request.preparedFor = member.members();
        request.prepared = request.asked.preparation().prepare(request.preparedFor);
        return request.prepared;
    }

    private void ask(Member member, Pending request, MemberChange change) {
        if (change.isBegunIn(member.members())) {
            record(request, change);
        }
        if (change.isCompleteIn(member.members())) {
            if (!request.recorded.isDone() && request.recordTicks-- > 0) {
                return;
            }
            if (!request.recorded.isDone() || request.recorded.isCompletedExceptionally()) {
                request.asked.log().warn("{}: the audit log may lack this change", request.asked.text());
            }
            request.asked.log().info("{}: done", request.asked.text());
            end(request, () -> request.done.complete(null));
        } else if (change.isBegunIn(member.members())) {
            request.begun = true;
        } else if (request.begun) {
            // The member was on the list, so another caller has removed or moved it. Asking again would undo that.
            fail(request, "member " + change.member() + " was removed or moved before it could vote");
        } else if (request.ticks > 0) {
            request.ticks--;
        } else if (!request.preparedFor.equals(member.members())) {
            // Another change came first. It may have taken the address, or added the same member elsewhere.
            prepare(member, request);
        } else {
            request.ticks = MemberHost.TICKS_PER_ELECTION;
            request.before = member.members();
            member.requireServing().changeMembers(change, reason -> fail(request, reason));
        }
    }

    /** Starts the audit record once, and only if this request has asked the leader for the change. */
    private static void record(Pending request, MemberChange change) {
        MemberList before = request.before;
        Recorder recorder = request.asked.recorder();
        request.before = null;
        if (before != null && recorder != null) {
            request.recorded = CompletableFuture.completedFuture(before)
                    .thenComposeAsync(old -> recorder.record(change, old), request.eventLoop);
        }
    }

    private void fail(Pending request, String reason) {
        request.asked.log().info("{}: refused: {}", request.asked.text(), reason);
        end(request, () -> request.done.completeExceptionally(new IllegalStateException(printable(reason))));
    }

    private void end(Pending request, Runnable completion) {
        all.remove(request);
        request.eventLoop.finish(completion);
    }

    /** Fails all requests, also later ones, because the member has ended. */
    void fail(RuntimeException reason) {
        end = reason;
        for (Pending request = all.poll(); request != null; request = all.poll()) {
            request.done.completeExceptionally(reason);
        }
    }
}
