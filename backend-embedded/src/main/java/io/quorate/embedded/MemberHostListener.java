package io.quorate.embedded;

import io.quorate.embedded.internal.member.Member;
import io.quorate.spi.BackendView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Observes the members of a {@link MemberHost}. The host's loop calls the methods that take members. */
abstract class MemberHostListener {

    /** Completes when the host has started, or with the reason why it cannot. */
    final CompletableFuture<Void> started = new CompletableFuture<>();

    /** The requests of this process to change the members of the ensemble. */
    final ChangeRequests changes = new ChangeRequests();

    /** Called after each iteration of work for as long as it returns true. */
    abstract boolean onIteration(List<Member> running);

    /**
     * Updates the published status. Called on each tick, and when a member has started or ended. The list is empty when
     * no member runs any more; the thread that closes the host may be the caller then.
     */
    abstract void update(List<Member> running);

    /** Returns the known state of the ensemble. Called by any thread. */
    abstract BackendView describe();
}
