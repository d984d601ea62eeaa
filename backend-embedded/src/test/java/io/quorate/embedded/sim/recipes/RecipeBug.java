package io.quorate.embedded.sim.recipes;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/**
 * Mistakes in leases, locks, leaders, sessions and backups, and in the races between publishers of a configuration.
 * Some schedule must detect each. PIT mutates the other recipes, so add none of them here.
 */
public enum RecipeBug {

    // ---- ownership

    /** A holder trusts its lease until the news of its end arrives. */
    DEADLINE_IS_IGNORED(Source.OWNERSHIP, "if (provenNanos() <= 0) {", "if (false) {"),
    /** The deadline is measured from the answer of a renewal instead of its request. */
    DEADLINE_FROM_RECEIVE_TIME(
            Source.SESSION_CORE, "renewal.confirmed(now)", "renewal.confirmed(frontEnd.ticker.nanos() + 60_000_000L)"),
    /** The ticket of a lost lease stays after that lease is closed. */
    PERMIT_LEAKS(Source.OWNERSHIP, "isVacated = vacates &&", "isVacated = isFirst && vacates &&"),
    /** The loss of a lease removes its ticket while the work still runs. */
    LOSS_REMOVES_THE_TICKET(Source.OWNERSHIP, "DOWNGRADE_FAILED -> false;", "DOWNGRADE_FAILED -> true;"),
    /** A release also removes the ticket of the last contender. */
    RELEASE_DELETES_A_SUCCESSOR(
            Source.OWNERSHIP,
            "session.dequeue(ticket).whenComplete((done, failure) -> {",
            "session.list(ticket.queue(), io.quorate.spi.Listing.Content.KEYS, io.quorate.spi.Read.ANY)"
                    + ".thenCompose(all -> session.commit(Commit.builder().delete(all.keys().get(all.keys().size() - 1)).build()))"
                    + ".handle((result, failure) -> true).thenCompose(done -> session.dequeue(ticket))"
                    + ".whenComplete((done, failure) -> {"),
    /** A release completes before the ticket is gone. */
    RELEASE_IS_OVER_TOO_EARLY(
            Source.OWNERSHIP,
            "session.closeAsync().whenComplete((closed, unclean) -> removal.complete(null));",
            "removal.complete(null);"),

    // ---- waiting

    /** A waiting client does not notice that the older tickets are gone. */
    WAKE_UP_IS_LOST(
            Source.LOCAL_QUEUE, "public void othersChanged() { evaluate(); }", "public void othersChanged() {}"),
    /** The list of older tickets lacks one. */
    CHILDREN_ARE_STALE(
            Source.TRACKER,
            "order = TicketOrder.of(ticket.ahead());",
            "order = TicketOrder.of(ticket.ahead().subList(0, Math.max(0, ticket.ahead().size() - 1)));"),
    /** One departure removes all waiting tickets from the client's view. */
    ONE_DEPARTURE_CLEARS_THE_LINE(
            Source.TRACKER,
            "retainOthers(before, entry -> present.contains(entry.key()));",
            "retainOthers(before, entry -> false);"),
    /** A client whose predecessor has left takes its own ticket for the first one. */
    ANY_FIRST_TICKET_IS_TAKEN_FOR_ONES_OWN(
            Source.TRACKER,
            "first.filter(order::contains).ifPresent(",
            "first.flatMap(other -> order.stream().filter(own::contains).findFirst()).ifPresent("),
    /** A client that stops waiting leaves its ticket behind. */
    GIVING_UP_KEEPS_THE_TICKET(Source.LOCAL_QUEUE, "waiter.removal = release(ticket); if (first) {", "if (first) {"),
    /** A client whose turn has come gets the lock even if its ticket is gone. */
    OWNER_IS_NOT_CHECKED_AFTER_THE_WAIT(
            Source.TRACKER,
            "Ticket ticket = own.remove(entry); if (ticket != null) { tickets.add(ticket); }",
            "Ticket ticket = own.get(entry); if (ticket != null) { order.add(entry); }"),
    /** Reading the queue does not detect that the client's own tickets are missing. */
    READING_OVERLOOKS_OWN_TICKETS(Source.TRACKER, "retainOwn(present);", "own.seen(before);"),
    /** The next session treats the ticket of the last one as its own granted ticket. */
    TICKET_OF_THE_FORMER_SESSION_IS_ADOPTED(
            Source.ACQUISITION,
            "void failed(QuorateException cause) { if (giveUp()) { retryOrFail(cause); } }",
            "void failed(QuorateException cause) {"
                    + " Ticket former = parts.size() == 1 ? ticket : null;"
                    + " if (former != null && cause instanceof SessionExpiredException) {"
                    + " context.session().thenAccept(next -> complete(List.of("
                    + "new SessionAttempt(ClientQueues.of(context, next)).parts.get(0).own(former))));"
                    + " } else if (giveUp()) { retryOrFail(cause); } }"),
    /** A session does not report the gap after a disconnection. */
    GAP_IS_NOT_TOLD(
            Source.GROUP,
            "if (!served.isEmpty()) { deliveries.toAll(new WatchBatch(state.appliedIndex(), false, true, changes), servedNow()); }",
            ""),
    /** A ticket that left during a disconnection still counts. */
    DEPARTURE_IN_A_GAP_IS_MISSED(
            Source.TRACKER,
            "if (!isThere) { gone(entry, number, first);",
            "if (!isThere && !batch.gap()) { gone(entry, number, first);"),
    /** A client gives up instead of waiting. */
    GIVES_UP_INSTEAD_OF_WAITING(
            Source.ACQUISITION,
            "queued = true; if (isTry) { completeEmpty(); }",
            "queued = true; if (isTry) { completeEmpty(); } else { completion.execute(() -> result.complete(null)); }"),
    /** An attempt without waiting fails although the lock is free. */
    TRYING_GIVES_UP_TOO_EARLY(
            Source.TRY_CHECK,
            "checks.stream().allMatch(Blocking::join) ? Optional.of(sharing) : Optional.empty()",
            "Optional.empty()"),
    /** An owner does not learn that another client has removed its ticket. */
    REMOVAL_IS_NOT_NOTICED(
            Source.LOCAL_QUEUE, "lost.forEach(grantedTicket -> grantedTicket.lose(LossCause.ENTRY_DELETED));", ""),
    /** An attempt ends with the session on which it began. */
    ATTEMPT_ENDS_WITH_ITS_SESSION(
            Source.ACQUISITION,
            "if (cause instanceof SessionExpiredException) { attempt(); } else {",
            "if (cause instanceof SessionExpiredException) { } else {"),
    /** A session reports a gap before the state of the connection. */
    GAP_IS_TOLD_TOO_EARLY(Source.DELIVERIES, "link++;", ""),
    /** A reader overtakes an older writer. */
    READER_PASSES_A_WRITER(
            Source.READ_WRITE,
            "if (!entry.label().equals(READ) && !queue.sharing().contains(entry)) {",
            "if (i == 0 && !entry.label().equals(READ) && !queue.sharing().contains(entry)) {"),
    /** Each older ticket counts as one permit. */
    WEIGHTS_ARE_IGNORED(
            Source.SEMAPHORE, "taken += (long) other.weight() * label.getValue();", "taken += label.getValue();"),
    /** A semaphore grants one permit too many. */
    ONE_PERMIT_TOO_MANY(Source.SEMAPHORE, "if (taken > room) {", "if (taken > room + 1) {"),
    /** A client never notices a change of the number of permits. */
    PERMITS_ARE_READ_ONCE(
            Source.SETTING,
            "entry = change instanceof WatchBatch.Change.Put put ? put.entry() : null;",
            "entry = change instanceof WatchBatch.Change.Put put && entry == null ? put.entry() : entry;"),
    /** A writer overtakes a former writer that has become a reader. */
    WRITER_PASSES_A_FORMER_WRITER(
            Source.RULE,
            "GrantRule FIRST_ONLY = queue -> queue.ahead().isEmpty()",
            "GrantRule FIRST_ONLY = queue -> queue.sharing().containsAll(queue.ahead())"),
    /** The last holder does not receive requests to release the lock. */
    REVOCATION_MISSES_THE_LAST_HOLDER(
            Source.REVOCATION, "request.upTo() >= ticket.revision()", "request.upTo() > ticket.revision()"),
    /** One of several locks is sufficient. */
    FIRST_OF_SEVERAL_IS_ENOUGH(
            Source.ACQUISITION, "if (all.size() == parts.size()) {", "if (parts.indexOf(this) == 0) {"),
    /** A lease is returned although one of its locks was lost while waiting for the others. */
    LOST_LEASE_IS_RETURNED(Source.ACQUISITION, "if (!each.isProven()) {", "if (false) {"),

    // ---- leading

    /** A latch competes only once. */
    NO_REQUEUE_AFTER_A_TERM(Source.LATCH, "else { candidacy.enter(); }", ""),
    /** A closed latch stays in the queue. */
    CLOSE_DOES_NOT_LEAVE(Source.LATCH, "dequeued = candidacy.leave();", "dequeued = left;"),
    /** A listener learns the end of a term only if it was lost. */
    STEPPING_DOWN_IS_NOT_REPORTED(
            Source.LATCH, "endTerm(term, cause);", "if (cause != LossCause.RELEASED) { endTerm(term, cause); }"),
    /** The end of a term is not reported. */
    END_IS_NOT_TOLD(Source.OWNERSHIP, "onEnd.accept(cause);", ""),
    /** The leadership continues after the end of its task. */
    TASK_THAT_ENDED_KEEPS_LEADING(Source.ELECTION, "run.term.release();", ""),
    /** The next term begins while the last task still works. */
    NEXT_TERM_DOES_NOT_WAIT_FOR_THE_TASK(
            Source.ELECTION,
            "if (run.hasLeaseEnded && run.isDoneOrAbandoned()) {",
            "if (run.hasLeaseEnded && current == run) {"),
    /** A task that ignores its stop signal loses its term. */
    HANGING_TASK_LOSES_ITS_TERM(Source.ELECTION, "hanging.add(run);", "hanging.add(run); run.term.release();"),
    /** An election competes only once. */
    ELECTION_DOES_NOT_STAND_AGAIN(Source.ELECTION, "enterAgain(run, pauseAfter(run));", ""),

    // ---- after a session has expired

    /** A member does not join again after its session has expired. */
    MEMBER_JOINS_ONCE(Source.REJOINING, "log.info(\"{} lost its entry, and joins again\", what); join();", ""),
    /** A group keeps its old members when a new session reads it again. */
    GROUP_KEEPS_FORMER_MEMBERS(Source.TICKETS, "created.clear(); tickets = PersistentMap.empty();", ""),
    /** A watcher ends with the session on which it began. */
    WATCHER_ENDS_WITH_ITS_SESSION(
            Source.FEED,
            "if (session.state().isTerminal()) { connect(); } else {",
            "if (session.state().isTerminal()) { } else {"),

    // ---- configurations

    /** A commit replaces the head although another publisher has changed it. */
    HEAD_IS_NOT_GUARDED(Source.CONFIG_STORE, "commit.update(head, value)", "commit.update(head.key(), value)"),
    /** A cancelled call continues. */
    END_OF_A_CALL_IS_IGNORED(Source.PUBLISHER_CALL, "ended.complete(true);", ""),
    /** An update is published although its caller learns that it was refused. */
    REFUSED_UPDATE_IS_WRITTEN(
            Source.PUBLISH,
            "throw new ConfigRefusedException(store.name(), check);",
            "return write(answers, Optional.of(check))"
                    + ".thenApply(done -> { throw new ConfigRefusedException(store.name(), check); });"),
    /** Any update replaces a canary. */
    PUBLISH_PASSES_A_CANARY(Source.PUBLISH, "canary -> !mayEndIt", "canary -> false"),
    /** The next revision gets the number of a withdrawn canary. */
    WITHDRAWN_NUMBER_IS_REUSED(
            Source.HEAD,
            "new Head(last, history, limit, Optional.empty(), \"\", ended)",
            "new Head(published(), history, limit, Optional.empty(), \"\", withdrawn)"),
    /** All instances run a canary. */
    CANARY_REACHES_ALL(Source.LOADER, "canary -> canary.instances()", "canary -> true || canary.instances()"),
    /** A rollout continues although a health check has failed. */
    FAILED_HEALTH_CHECK_PASSES(Source.HEALTH, "if (problems.isEmpty()) {", "if (true) {"),
    /** A rollout that is cancelled before its first stage leaves its entry. */
    CANCELLED_ROLLOUT_STAYS(Source.ROLLOUT, ".copy();", ";"),

    // ---- backups

    /** A restore forgets the offset of its target. */
    RESTORE_FORGETS_THE_OFFSET(Source.RESTORE, "found.survey().largestOffset(target.outer())", "0"),
    /** A backup keeps an entry that was deleted while it ran. */
    BACKUP_KEEPS_A_DELETED_ENTRY(Source.BACKUP, "correction == null", "correction == null || correction.isEmpty()"),
    /** A move does not continue above the tokens of its source. */
    MOVE_FORGETS_THE_TOKENS(Source.MOVE, "claim.raiseTo(summary.revision());", ""),
    /** A move does not wait for the holders of its source. */
    MOVE_IGNORES_HOLDERS(Source.MOVE, "source.awaitRelease(taken.survey().tickets, options);", ""),
    /** A restore does not wait for the holders of the lost backend. */
    RESTORE_IGNORES_HOLDERS(Source.BACKUPS, "if (!options.clientsStopped()) {", "if (false) {");

    /** The sources, each as its module and its path below the package {@code io.quorate}. */
    private static final class Source {
        static final String OWNERSHIP = "recipes/lease/GrantedTicket.java";
        static final String LOCAL_QUEUE = "recipes/lease/LocalQueue.java";
        static final String TRACKER = "recipes/lease/QueueTracker.java";
        static final String ACQUISITION = "recipes/lease/Acquisition.java";
        static final String READ_WRITE = "recipes/lock/ReadWriteRule.java";
        static final String SEMAPHORE = "recipes/lock/SemaphoreRule.java";
        static final String LATCH = "recipes/leader/QueueLeaderLatch.java";
        static final String ELECTION = "recipes/leader/QueueLeaderElection.java";
        static final String TRY_CHECK = "recipes/lease/TryAcquireCheck.java";
        static final String SETTING = "recipes/lease/SettingWatch.java";
        static final String RULE = "recipes/lease/GrantRule.java";
        static final String REVOCATION = "recipes/lease/Revocation.java";
        static final String GROUP = "backend-embedded/embedded/internal/session/WatchGroup.java";
        static final String REJOINING = "recipes/recipe/PersistentTicket.java";
        static final String TICKETS = "recipes/recipe/OrderedTickets.java";
        static final String FEED = "recipes/recipe/PersistentWatch.java";
        static final String CONFIG_STORE = "recipes/config/internal/storage/ConfigStore.java";
        static final String PUBLISHER_CALL = "recipes/config/internal/storage/PublisherCall.java";
        static final String PUBLISH = "recipes/config/internal/publishing/Publish.java";
        static final String HEAD = "recipes/config/internal/storage/Head.java";
        static final String LOADER = "recipes/config/internal/watching/RevisionLoader.java";
        static final String HEALTH = "recipes/config/internal/watching/HealthProbe.java";
        static final String ROLLOUT = "recipes/config/internal/publishing/RolloutRun.java";
        static final String BACKUP = "tools/backup/backup/internal/Backup.java";
        static final String BACKUPS = "tools/backup/backup/internal/Transfers.java";
        static final String RESTORE = "tools/backup/backup/internal/Restore.java";
        static final String MOVE = "tools/backup/backup/internal/Move.java";
        static final String SESSION_CORE = "backend-embedded/embedded/internal/session/SessionCore.java";
        static final String DELIVERIES = "backend-embedded/embedded/internal/session/WatchDeliveries.java";
    }

    @SuppressWarnings("ImmutableEnumChecker") // A mutation never changes.
    private final Mutation mutation;

    RecipeBug(String source, String find, String replace) {
        this.mutation =
                new Mutation(source.replaceFirst("^(tools/)?[^/]+", "$0/src/main/java/io/quorate"), find, replace);
    }

    /** Returns the change of the sources. */
    public List<Mutation> mutations() {
        return List.of(mutation);
    }

    /** Returns whether only a {@link BackupRun} runs the changed code. */
    public boolean isInBackups() {
        return mutation.file().contains("/backup/");
    }

    /** Returns the only workload that a search needs to run, or an empty string for all. */
    public String workload() {
        if (this == GAP_IS_TOLD_TOO_EARLY || this == PERMITS_ARE_READ_ONCE) {
            return "Lock";
        }
        if (mutation.file().contains("/config/")) {
            return "Config";
        }
        return mutation.file().contains("/leader/") ? "Leader" : "";
    }
}
