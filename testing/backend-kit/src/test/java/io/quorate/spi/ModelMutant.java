package io.quorate.spi;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/** Bugs that a backend could have, as changes of the model's sources. The backend contract must detect each. */
enum ModelMutant {
    /** An operation that is retried after its reply was lost is carried out a second time. */
    RETRY_IS_APPLIED_AGAIN("ModelService.java", "(Outcome<T>) session.outcomes.get(number)", "null"),
    /** After a reconnection, operations in flight are sent again in the wrong order. */
    RETRIES_ARE_REVERSED(
            "ModelSession.java",
            "List.copyOf(pending.values()).forEach(this::send);",
            "var again = new java.util.ArrayList<>(pending.values()); Collections.reverse(again);"
                    + " again.forEach(this::send);"),
    /** A write whose request was lost is reported as done without being sent again. */
    LOST_REQUEST_IS_REPORTED_AS_DONE(
            "ModelSession.java",
            "sentOver = over; if (isWrite() && losesNextRequest) {",
            "boolean again = wasSent(); sentOver = over; if (again && kind == Kind.COMMIT) {"
                    + " onReply(new Outcome<>((T) new CommitResult(link.seenRevision()), null, 0)); }"
                    + " else if (isWrite() && losesNextRequest) {"),
    /** A guard on existence always holds. */
    EXISTS_GUARD_IGNORED(
            "ModelRequests.java", "return entry != null;", "return entry != null || !(guard instanceof Guard.HeldBy);"),
    /** A guard on a revision always holds. */
    UNCHANGED_GUARD_IGNORED(
            "ModelRequests.java", "entry != null && entry.modRevision() == unchanged.modRevision()", "true"),
    /** A guard on a revision holds for an entry with the same value that was created again. */
    UNCHANGED_GUARD_COMPARES_VALUES(
            "ModelRequests.java",
            "static boolean holds",
            "boolean holds",
            "ModelRequests.java",
            "entry != null && entry.modRevision() == unchanged.modRevision()",
            "entry != null && service.history.stream().map(state -> state.entry(entry.key()))"
                    + ".anyMatch(old -> old != null && old.modRevision() == unchanged.modRevision()"
                    + " && java.util.Objects.equals(old.value(), entry.value())) || entry != null"
                    + " && entry.modRevision() == unchanged.modRevision()",
            "ModelService.java",
            "private final Deque<ModelState> history",
            "final Deque<ModelState> history"),
    /** A guard on a ticket always holds. */
    TICKET_GUARD_IGNORED(
            "ModelRequests.java", "return entry != null;", "return entry != null || guard instanceof Guard.HeldBy;"),
    /** A failed guard is reported at the first position. */
    WRONG_INDEX("ModelRequests.java", "guardFailed(i, guard)", "guardFailed(0, guard)"),
    /** A commit that fails keeps what it did before the failure. */
    FAILED_COMMIT_IS_HALF_APPLIED(
            "ModelRequests.java",
            "apply(draft, commit.ops().get(i), i, revision);",
            "try { apply(draft, commit.ops().get(i), i, revision); } catch (RuntimeException e) {"
                    + " publish(draft.finish(revision)); throw e; }"),
    /** A missing value is stored as an empty one. */
    NO_VALUE_BECOMES_EMPTY(
            "ModelRequests.java", "new Entry(key, value,", "new Entry(key, value == null ? Bytes.EMPTY : value,"),
    /** A read that must be the latest is served from an older state. */
    LATEST_READ_IS_STALE("ModelRequests.java", "mode == Read.ANY", "mode != Read.SYNCED"),
    /** A read that may be stale is staler than what the session has seen. */
    ANY_READ_GOES_BACK("ModelService.java", "state -> state.revision() >= session.seenRevision", "state -> true"),
    /** A listing is in the order of the keys. */
    LISTING_IS_ORDERED_BY_KEY(
            "ModelRequests.java",
            "Comparator.comparingLong(Entry::createRevision)",
            "Comparator.comparingLong((Entry entry) -> 0)"),
    /** The batch of a commit with several changes comes in two. */
    BATCH_IS_SPLIT(
            "ModelService.java",
            "watch.sink().difference(changes, next.revision());",
            "int first = changes.size() > 1 ? 1 : 0; if (first > 0) {"
                    + " watch.sink().difference(changes.subList(0, 1), next.revision() - 1); }"
                    + " watch.sink().difference(changes.subList(first, changes.size()), next.revision());"),
    /** An initial batch without entries is not delivered. */
    EMPTY_FIRST_BATCH_IS_LEFT_OUT(
            "ModelWatch.java",
            "boolean initial = revision < 0;",
            "boolean initial = revision < 0; if (initial && relative.isEmpty()) { revision = newRevision;"
                    + " return; }"),
    /** Batches take another path than replies and may arrive after them. */
    REPLY_OVERTAKES_BATCH(
            "ModelSession.java",
            "link.fromService(over, arrival);",
            "time.after(service.maxLatency().multipliedBy(10), () -> link.onEventLoop(arrival));"),
    /** After a reconnection, entries with equal values are taken for unchanged. */
    GAP_COMPARES_VALUES(
            "ModelWatch.java",
            "changes = ModelState.changes(view, relative, scope);",
            "changes = new java.util.ArrayList<>(ModelState.changes(view, relative, scope));"
                    + " changes.removeIf(change -> !initial && change instanceof WatchBatch.Change.Put put"
                    + " && java.util.Objects.equals(view.containsKey(put.key()) ? view.get(put.key()).value() : null,"
                    + " put.entry().value()));"),
    /** After a reconnection, deletions are not reported. */
    GAP_FORGETS_REMOVALS(
            "ModelWatch.java",
            "changes = ModelState.changes(view, relative, scope);",
            "changes = new java.util.ArrayList<>(ModelState.changes(view, relative, scope));"
                    + " changes.removeIf(change -> change instanceof WatchBatch.Change.Removed || change instanceof"
                    + " WatchBatch.Change.Left);"),
    /** After a reconnection during which nothing happened, a watch is not notified that it is in step again. */
    EMPTY_GAP_IS_NOT_REPORTED(
            "ModelWatch.java",
            "boolean initial = revision < 0;",
            "boolean initial = revision < 0; if (!initial && newRevision == revision) { return; }"),
    /** After a reconnection, watches are not set again. */
    WATCH_ENDS_WITH_CONNECTION(
            "ModelSession.java", "List.copyOf(watches.values()).forEach(watch -> register(watch, over));", ""),
    /** The service keeps a watch that the client has closed. */
    CLOSED_WATCH_STAYS_REGISTERED("ModelService.java", "session.watches.remove(watch);", ""),
    /** A watch whose listener threw gets no more batches. */
    THROWING_LISTENER_IS_DROPPED(
            "ModelWatch.java",
            "listener.onBatch(batch); } catch (Throwable e) {",
            "listener.onBatch(batch); } catch (Throwable e) { closed = true;"),
    /** The end of a session leaves what it owned. */
    END_OF_SESSION_LEAVES_ENTRIES("ModelService.java", "if (owned.isEmpty()) {", "if (true) {"),
    /** The entries of an expired session vanish one by one. */
    EXPIRY_IN_SEVERAL_COMMITS(
            "ModelService.java",
            "ModelState.Draft draft = state().draft(); owned.forEach(draft::remove);"
                    + " publish(draft.finish(nextRevision()));",
            "for (Key key : owned) { ModelState.Draft draft = state().draft(); draft.remove(key);"
                    + " publish(draft.finish(nextRevision())); }"),
    /** The service carries out what a session sent that has expired in the meantime. */
    EXPIRED_SESSION_STILL_WRITES(
            "ModelService.java",
            "if (!running || session == null || session.connection != connection) {",
            "if (session == null) { session = new SessionRecord(id, Duration.ZERO);"
                    + " session.connection = connection; } if (!running || session.connection != connection) {"),
    /** A commit in flight at the end of a session is reported as certainly not done. */
    UNKNOWN_IS_REPORTED_AS_GONE("ModelSession.java", "isUnknown ? unknown(operation) : over()", "over()"),
    /** A session is proven from the arrival of the confirmation, not from the sending of the renewal. */
    PROOF_COUNTS_FROM_THE_REPLY("ModelLink.java", "until = sentNanos +", "until = time.nowNanos() +"),
    /** A session counts as proven for its whole timeout. */
    PROOF_HAS_NO_MARGIN("ModelLink.java", "- length / 500 - margin", ""),
    /** Operations prove nothing; only the renewals that the backend sends by itself do. */
    OPERATIONS_PROVE_NOTHING("ModelSession.java", "link.renewed(sentNanos);", ""),
    /** A synced read is served from an older state. */
    SYNCED_READ_IS_STALE("ModelRequests.java", "mode == Read.ANY", "mode != Read.LATEST"),
    /** A session is never renewed. */
    PROOF_IS_NOT_RENEWED(
            "ModelLink.java", "void renewed(long sentNanos) { prove(sentNanos);", "void renewed(long sentNanos) {"),
    /** A cancelled enqueue leaves its ticket. */
    CANCEL_LEAVES_TICKET("ModelSession.java", "tickets.forEach(this::removeUnwanted)", "{}"),
    /** A queue that is emptied gives its tickets the same names again when it is created again. */
    TICKET_NAME_IS_USED_AGAIN(
            "ModelRequests.java",
            "new TicketName(label, id,",
            "new TicketName(label, String.format(\"%032x\", sequence),"),
    /** A ticket's revision is its position in the queue. */
    TICKET_REVISION_RESTARTS("ModelRequests.java", "revision, session.id, ahead", "sequence + 1, session.id, ahead"),
    /** A ticket names its predecessor only. */
    ONLY_THE_PREDECESSOR_IS_AHEAD(
            "ModelRequests.java",
            "session.id, ahead",
            "session.id, ahead.subList(Math.max(0, ahead.size() - 1), ahead.size())"),
    /** Tickets of several queues are taken one after the other. */
    TICKETS_ARE_TAKEN_ONE_BY_ONE(
            "ModelRequests.java",
            "} publish(draft.finish(revision)); return tickets;",
            "publish(draft.finish(revision)); revision = service.nextRevision();"
                    + " draft = service.state().draft(); } return tickets;"),
    /** Releasing a ticket removes the one at the head. */
    DEQUEUE_REMOVES_THE_FIRST(
            "ModelRequests.java",
            "Key key = namespace.absolute(ticket.key());",
            "Key key = service.state().tickets(namespace.absolute(ticket.queue())).stream().findFirst()"
                    + ".map(first -> first.key()).orElse(namespace.absolute(ticket.key()));"),
    /** A queue stays when it is empty. */
    EMPTY_QUEUE_STAYS("ModelService.java", "time.after(Duration.ofNanos(delay), () -> reap(queue));", ""),
    /** The event loop accepts tasks after its session has ended. */
    EVENT_LOOP_OUTLIVES_SESSION(
            "ModelSession.java", "eventLoop.shutdown(); backend.ended(this);", "backend.ended(this);"),
    /** Operations after the end of the session wait for ever. */
    OPERATION_AFTER_THE_END_HANGS(
            "ModelSession.java",
            "CompletableFuture.failedFuture(over()); } addPending",
            "new CompletableFuture<>(); } addPending"),
    /** A service that shows an older state than the session has seen is believed. */
    STALE_SERVICE_ACCEPTED("ModelService.java", "return Welcome.STALE;", ""),
    /** An update counts as a creation. */
    UPDATE_MOVES_THE_CREATE_REVISION(
            "ModelRequests.java", "update.value(), entry.createRevision(),", "update.value(), revision,"),
    /** An update makes an owned entry persistent. */
    UPDATE_FORGETS_THE_OWNER("ModelRequests.java", "entry.owner(), entry.createdAt()", "null, entry.createdAt()"),
    /** An entry is deleted although it has children. */
    PARENT_IS_DELETED_BEFORE_ITS_CHILDREN(
            "ModelRequests.java", "throw CommitFailedException.hasChildren(index, delete.key());", ""),
    /** An owned entry cannot be deleted by others. */
    OWNED_ENTRY_IS_HIDDEN_FROM_OTHERS(
            "ModelRequests.java",
            "Entry entry = draft.entries.get(namespace.absolute(key)); if (entry == null",
            "Entry entry = draft.entries.get(namespace.absolute(key));"
                    + " if (entry == null || entry.isSessionOwned() && !session.id.equals(entry.owner())"),
    /** Operations in flight are sent in random order. */
    OPERATIONS_OVERTAKE_EACH_OTHER(
            "ModelSession.java",
            "eventLoop.execute(() -> send(operation));",
            "time.after(java.time.Duration.ofNanos(time.random().nextLong(1_000_000)),"
                    + " () -> link.onEventLoop(() -> send(operation)));"),
    /** A restart loses the last commit. */
    RESTART_LOSES_THE_LAST_COMMIT(
            "ModelService.java",
            "running = false;",
            "running = false; if (history.size() > 1) { history.removeLast(); }"),
    /** The limits are not checked. */
    LIMITS_ARE_NOT_CHECKED("ModelSession.java", "capabilities().check(commit);", ""),
    /** A state is reported before it is published. */
    STATE_IS_REPORTED_TOO_EARLY(
            "ModelSession.java",
            "state = SessionState.SUSPENDED;",
            "notifyStateListeners(); state = SessionState.SUSPENDED;"),
    /** A state listener is still notified after its subscription is closed. */
    CLOSED_STATE_LISTENER_IS_NOTIFIED("ModelSession.java", "stateListeners.remove(this);", ""),
    /** Replies are not passed to the event loop. */
    EVENT_LOOP_IS_BYPASSED(
            "ModelLink.java",
            "onEventLoop(message);",
            "if (id != null && !ended) { message.run(); } else { onEventLoop(message); }"),
    /** A session ends with its connection. */
    SESSION_ENDS_WITH_CONNECTION(
            "ModelService.java",
            "if (session.connection == connection) {",
            "if (session.connection == connection) { time.after(Duration.ZERO, () -> expire(session.id));"),
    /** Closing does not wait for operations in flight. */
    CLOSE_OVERTAKES_OPERATIONS(
            "ModelSession.java",
            "addPending(close);",
            "addPending(close); eventLoop.execute(() -> end(SessionState.CLOSED));"),
    /** A second close waits for ever. */
    SECOND_CLOSE_HANGS(
            "ModelSession.java",
            "} return end.copy();",
            "} else { return new CompletableFuture<>(); } return end.copy();"),
    /** Closing a backend forgets its sessions. */
    BACKEND_FORGETS_ITS_SESSIONS("ModelBackend.java", "sessions.add(session);", ""),
    /** An open that was cancelled leaves its session. */
    CANCELLED_OPEN_LEAVES_SESSION("ModelBackend.java", "session.close();", ""),
    /** An open waits for ever for a service that is down. */
    OPEN_WAITS_FOR_EVER("ModelBackend.java", "eventLoop.schedule(opening::giveUp, CONNECTION_TIMEOUT);", ""),
    /** A commit that was cancelled before it was sent is sent nevertheless. */
    CANCELLED_COMMIT_IS_SENT("ModelSession.java", "if (operation.canBeDropped()) {", "if (false) {"),
    /** An enqueue leaves its ticket if the caller completes its future in another way than by cancelling it. */
    ONLY_CANCEL_CLEANS_UP(
            "ModelSession.java",
            "tickets.forEach(this::removeUnwanted)",
            "{ if (enqueue.future.isCancelled()) { tickets.forEach(this::removeUnwanted); } }"),
    /** A prefix is compared by characters. */
    PREFIX_IS_COMPARED_BY_CHARACTERS(
            "ModelRequests.java",
            "entry.key().startsWith(absolute)",
            "entry.key().toString().startsWith(absolute.toString())"),
    /** The first batch shows what happens from then on only. */
    FIRST_BATCH_IS_EMPTY("ModelService.java", "state().view(key, scope),", "new java.util.TreeMap<>(),"),
    /** A watch that was closed still gets what is under way. */
    CLOSED_WATCH_STILL_DELIVERS("ModelSession.java", "if (!watch.isClosed()) { delivery.run(); }", "delivery.run();"),
    /** A ticket loses its value. */
    TICKET_LOSES_ITS_VALUE(
            "ModelRequests.java", "entry(key, value, revision, session.id)", "entry(key, null, revision, session.id)"),
    /** Watches do not report what an operator deletes. */
    FOREIGN_DELETION_IS_NOT_REPORTED(
            "ModelService.java",
            "existing.startsWith(key)) .forEach(draft::remove); publish(",
            "existing.startsWith(key)).forEach(draft::remove); history.add("),
    /** A service that is up is described as down, and the reverse. */
    DESCRIPTION_IS_INVERTED("ModelBackend.java", "up = service.isRunning();", "up = !service.isRunning();");

    private static final String SOURCES = "testing/backend-kit/src/main/java/io/quorate/spi/testing/";

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    private final List<Mutation> mutations;

    /** Takes three texts for each change: the file, the correct code, and its replacement. */
    ModelMutant(String... changes) {
        this.mutations = Mutation.in(SOURCES, changes);
    }

    List<Mutation> mutations() {
        return mutations;
    }
}
