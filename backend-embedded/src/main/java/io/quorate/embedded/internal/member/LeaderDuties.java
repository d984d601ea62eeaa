package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.Prefetcher;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import io.quorate.embedded.internal.tree.validation.Validator;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.MemberChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Does the leader's work above the ZAB protocol: validates the requests of all members and proposes them as
 * transactions, answers reads, and ends silent sessions. {@link SessionService} creates it for one epoch. Confined to
 * the member's thread.
 *
 * <p>A <i>round</i> is a heartbeat that a quorum acknowledges. It proves that this member still leads, which
 * linearizable reads and session renewals need. A <i>control</i> is a request without an operation number, such as
 * opening a session. A <i>port</i> is a member's listener for plain ZooKeeper clients. <i>Reaping</i> deletes empty
 * containers and expired nodes.
 */
final class LeaderDuties {

    /** How many proposals may be unapplied before the leader stops proposing. */
    static final int MAX_OUTSTANDING = 16_384;

    private static final int MAX_BATCH = 256;
    private static final int REAP_BATCH = 256;

    /** The time after which an iteration of the loop takes no further request of a ZooKeeper client. */
    private static final long PORT_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A leader that did not run for so many ticks was paused, and cannot know whether a session was silent. */
    private static final int PAUSE_TICKS = 5;

    /**
     * A request, and the connection that it came from; 0 stands for this member. The answer to a control names its id,
     * which is 0 for all other requests. The weight is the number of bytes that it adds to {@code requestBytes}.
     */
    private record Incoming(long connection, long controlId, Request request, long weight) {}

    /** A batch that this leader has proposed and not applied yet. */
    private record Proposed(long lastIndex, long bytes) {}

    /** A message, and the connection that it came from or goes to; 0 stands for this member. */
    private record Addressed<M extends PeerMessage>(long connection, M message) {}

    private final Member member;
    private final SessionService sessionService;
    private final TxnCodec codec = new TxnCodec();
    private final Prefetcher prefetcher = new Prefetcher();
    private final SessionExpiry expiry;
    private final DigestAudit audit;
    private final ArrayDeque<Incoming> requests = new ArrayDeque<>();
    private final PortRequests<Incoming> portRequests;
    private final ArrayDeque<Proposed> proposed = new ArrayDeque<>();
    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private final long maxBytes;
    private final long maxBatchBytes;
    private long requestBytes;
    private long proposedBytes;
    private final ArrayDeque<Addressed<PeerMessage.ChangeMembers>> changes = new ArrayDeque<>();
    private final List<Addressed<PeerMessage.AskRound>> asked = new ArrayList<>();

    /**
     * Answers that are true only if no other member led when they were given. They wait for a round that proves that.
     */
    private List<Addressed<PeerMessage>> unproven = new ArrayList<>();

    /** The answers that wait for each round under way. */
    private final Map<Long, List<Addressed<PeerMessage>>> rounds = new HashMap<>();

    /**
     * Turns a request into a transaction or an immediate answer. {@code null} until this leader has applied its log.
     */
    private @Nullable Validator validator;

    private boolean draining;

    /** Whether the last request came from a port. */
    private boolean portsTurn;

    /** Sessions whose signs of life are not timed yet. One later reading of the clock serves all of them. */
    private long[] heard = new long[16];

    private int heardCount;

    /** The key of the last round in {@link #rounds}. */
    private long lastTicket;

    // The index that must be applied before the next reaping, so that the same nodes are not proposed twice.
    private long reapIndex;

    /** The last index that was applied at {@link #markedNanos}. */
    private long markedIndex;

    /** The previous {@link #markedIndex}. Containers that have been empty since that index are reaped. */
    private long emptyIndex;

    private long markedNanos;

    LeaderDuties(Member member, SessionService sessionService) {
        this.member = member;
        this.sessionService = sessionService;
        this.monotonicNanos = member.settings.monotonicNanos();
        this.wallMillis = member.settings.wallMillis();
        this.maxBytes = member.settings.heap().queueBytes();
        this.portRequests = new PortRequests<>(maxBytes);
        this.maxBatchBytes = member.settings.heap().batchBytes();
        this.audit = new DigestAudit(member.id(), () -> member.members().voters(), this::onDifference);
        this.markedNanos = monotonicNanos.getAsLong();
        this.expiry = new SessionExpiry(PAUSE_TICKS * member.settings.tickNanos(), markedNanos);
    }

    boolean takesWrites() {
        return validator != null && !draining;
    }

    /** Takes no more requests; a member that has sent one, or waits for an answer, asks the next leader. */
    void drain() {
        draining = true;
        requests.clear();
        portRequests.clear();
        requestBytes = 0;
    }

    /** Returns whether this member accepts proposals, and has applied all records of its log. */
    boolean isDrained() {
        return member.peer().nextIndex() == member.applied() + 1;
    }

    // ---- what members ask

    void receive(long connection, PeerMessage message) {
        if (message instanceof PeerMessage.AskRound ask) {
            asked.add(new Addressed<>(connection, ask));
        } else if (draining) {
            return;
        } else if (message instanceof PeerMessage.ChangeMembers change) {
            changes.add(new Addressed<>(connection, change));
        } else if (message instanceof PeerMessage.Submit submit) {
            submit(connection, submit.operation());
        } else if (message instanceof PeerMessage.Control control) {
            controlled(connection, control);
        }
    }

    /** Queues a request. If too much waits, that of a ZooKeeper client is refused. */
    private void controlled(long connection, PeerMessage.Control control) {
        Request request = control.request();
        Incoming incoming = new Incoming(connection, control.id(), request, 0);
        if (!portRequests.isFor(request)) {
            requests.add(incoming);
            return;
        }
        if (request instanceof Request.Unnumbered unnumbered) {
            heardOf(unnumbered.session());
        }
        long weight = request.weight();
        Result why = portRequests.refusal(request, weight);
        if (why != null) {
            sessionService.answer(connection, new PeerMessage.ControlAnswered(control.id(), 0, why));
        } else {
            portRequests.add(request instanceof Request.OfSession of ? of.session() : 0, incoming, weight);
        }
    }

    /**
     * Queues an operation. If too much waits, it queues a refusal instead, which keeps the order and drops the content.
     */
    void submit(long connection, Request.Operation operation) {
        if (draining) {
            return;
        }
        heardOf(operation.session());
        long weight = operation.weight();
        if (requestBytes + weight > maxBytes && !(operation instanceof Request.Dequeue)) {
            Result why = new Result.LimitExceeded(LimitKind.WAITING_BYTES, 0, maxBytes, requestBytes + weight);
            requests.add(new Incoming(
                    connection,
                    0,
                    new Request.Refused(operation.session(), operation.operation(), operation.acknowledged(), why),
                    0));
        } else {
            requestBytes += weight;
            requests.add(new Incoming(connection, 0, operation, weight));
        }
    }

    /**
     * Disconnects the members with the most waiting requests until the rest is within the limit. Releases, refusals and
     * changes of members take no part of {@link #maxBytes}. The members repeat their requests when they have joined
     * again.
     */
    private void limitWaiting() {
        while (requests.size() + changes.size() > member.settings.heap().waitingRequests()) {
            Map<Long, Integer> counts = new TreeMap<>();
            requests.forEach(incoming -> counts.merge(incoming.connection(), 1, Integer::sum));
            changes.forEach(change -> counts.merge(change.connection(), 1, Integer::sum));
            counts.remove(0L);
            if (counts.isEmpty()) {
                return;
            }
            long most = Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            requests.removeIf(incoming -> incoming.connection() == most);
            changes.removeIf(change -> change.connection() == most);
            requestBytes = requests.stream().mapToLong(Incoming::weight).sum();
            member.disconnect(most, "too many of its requests wait");
        }
    }

    private void heardOf(long session) {
        if (heardCount == heard.length) {
            heard = Arrays.copyOf(heard, 2 * heardCount);
        }
        if (heardCount == 0 || heard[heardCount - 1] != session) {
            heard[heardCount++] = session;
        }
    }

    private void noteHeard() {
        if (heardCount > 0) {
            long now = monotonicNanos.getAsLong();
            for (int i = 0; i < heardCount; i++) {
                expiry.heardOf(heard[i], now);
            }
            heardCount = 0;
        }
    }

    /** Ends a session as if it had been silent for too long. */
    void expire(long session) {
        expiry.expiring(session);
        requests.add(new Incoming(0, 0, new Request.CloseSession(session, true), 0));
    }

    /** Handles the requests since the last call; returns whether there were any. */
    boolean run() {
        noteHeard();
        // There is no validator until the leader has applied its whole log, and so knows all sessions.
        Validator current = validator();
        if (current == null) {
            return false;
        }
        boolean worked = beginRound();
        return changeMembers() || propose(current) || worked;
    }

    // ---- members

    /**
     * Passes the next change to the protocol, which refuses it at once or not at all. The change stays at the head of
     * the queue meanwhile, so that {@link #changeRefused} finds it, and the event needs no ticket.
     */
    private boolean changeMembers() {
        if (changes.isEmpty()) {
            return false;
        }
        MemberChange change = changes.element().message().change();
        int requester = sessionService.memberAt(changes.element().connection());
        // Drop the change unless the requester follows this leader (behind() has all followers) and is on the list. A
        // removed member can still connect, so that it learns of its removal. It does not follow, though. A new member
        // asks again until the leader has applied the list that says whether it is an observer.
        if (requester == member.id()
                || (member.peer().behind().containsKey(requester)
                        && member.members().members().containsKey(requester))) {
            if (!change.isBegunIn(member.members())) {
                member.settings
                        .loggers()
                        .getLogger(Member.class.getName())
                        .info(
                                "member {} leads, and member {} asks it to {}",
                                member.id(),
                                requester,
                                change.describe());
            }
            member.members()
                    .whyMayNotChange(requester)
                    .ifPresentOrElse(this::changeRefused, () -> member.step(new Event.ChangeMembers(0, change)));
        }
        changes.remove();
        return true;
    }

    void changeRefused(String reason) {
        Addressed<PeerMessage.ChangeMembers> refused = changes.element();
        sessionService.answer(
                refused.connection(),
                new PeerMessage.ChangeRefused(refused.message().id(), reason));
    }

    // ---- rounds

    private boolean beginRound() {
        if (asked.isEmpty() && unproven.isEmpty()) {
            return false;
        }
        asked.forEach(next -> unproven.add(begin(next.connection(), next.message())));
        asked.clear();
        noteHeard();
        long ticket = ++lastTicket;
        rounds.put(ticket, unproven);
        unproven = new ArrayList<>();
        member.step(new Event.BeginRound(ticket));
        return true;
    }

    /** Notes the signs of life, and sends the read index at once. Returns the confirmation that waits for the round. */
    private Addressed<PeerMessage> begin(long connection, PeerMessage.AskRound ask) {
        List<Long> gone = new ArrayList<>();
        for (long session : ask.sessions()) {
            if (expiry.isGone(session, member.applied())) {
                gone.add(session);
            } else {
                heardOf(session);
            }
        }
        sessionService.answer(
                connection, new PeerMessage.ReadAt(ask.id(), member.peer().readIndex()));
        return new Addressed<>(connection, new PeerMessage.RoundConfirmed(ask.id(), gone));
    }

    void roundConfirmed(long ticket) {
        List<Addressed<PeerMessage>> confirmed = rounds.remove(ticket);
        if (confirmed != null) {
            confirmed.forEach(reply -> sessionService.answer(reply.connection(), reply.message()));
        }
    }

    // ---- proposals

    private @Nullable Validator validator() {
        // The validator decides on the applied state and its own proposals: earlier records must be applied.
        if (validator == null && isDrained()) {
            validator = new Validator(member.state(), member.settings.limits());
            member.state().sessions().forEach(this::opened);
            sessionService.changed();
        }
        return validator;
    }

    private boolean propose(Validator current) {
        if (requests.isEmpty() && portRequests.isEmpty()) {
            return false;
        }
        // The index is 0 while the protocol accepts no proposals, as during a hand-over.
        long next = member.peer().nextIndex();
        forgetApplied();
        if (next == 0
                || next - member.applied() > MAX_OUTSTANDING
                || proposedBytes > member.heap.maxProposedBytes()
                || member.snapshots.isLogFull()
                // The others may be faster than this member's disk; what they would commit piles up here.
                || member.disk.backlog.isFull()) {
            return false;
        }
        long last = 0;
        int taken = 0;
        int count = 0;
        long bytes = 0;
        long now = wallMillis.getAsLong();
        current.limitTo(member.stateLimit());
        long portUntil = portRequests.isEmpty() ? 0 : monotonicNanos.getAsLong() + PORT_SLICE_NANOS;
        while (next != 0 && count < MAX_BATCH && bytes < maxBatchBytes) {
            if (taken++ % Prefetcher.GROUP == 0 && requests.size() > 1 && Prefetcher.helps(member.state())) {
                prefetch();
            }
            Incoming incoming = takeNext(portUntil);
            if (incoming == null) {
                break;
            }
            ValidationResult validation = current.validate(incoming.request(), next, now);
            if (validation instanceof Txn txn) {
                byte[] payload = codec.encode(txn);
                member.peer().propose(payload, txn);
                last = next;
                bytes += payload.length;
                count++;
                if (incoming.controlId() != 0) {
                    sessionService.answer(
                            incoming.connection(), new PeerMessage.ControlProposed(incoming.controlId(), next));
                }
                next = member.peer().nextIndex();
            } else if (validation instanceof ValidationResult.Answer answer) {
                answer(incoming, answer);
            } else {
                // The nodes are in use again. No transaction follows that would let the next reaping begin.
                reapIndex = 0;
            }
        }
        if (count > 0) {
            proposed.add(new Proposed(last, bytes));
            proposedBytes += bytes;
        }
        // The round that proves the answers travels with the proposals.
        beginRound();
        return true;
    }

    /**
     * Removes the next request. The members' own clients and those of ports take turns, until the time of the latter is
     * over.
     */
    private @Nullable Incoming takeNext(long portUntil) {
        portsTurn = !portRequests.isEmpty()
                && (!portsTurn || requests.isEmpty())
                && monotonicNanos.getAsLong() - portUntil < 0;
        Incoming next = portsTurn ? portRequests.remove() : requests.poll();
        requestBytes -= next == null ? 0 : next.weight();
        return next;
    }

    private void prefetch() {
        Iterator<Incoming> next = requests.iterator();
        for (int i = 0; i < Prefetcher.GROUP && next.hasNext(); i++) {
            prefetcher.add(next.next().request());
        }
        prefetcher.load(member.state());
    }

    private void forgetApplied() {
        while (!proposed.isEmpty() && proposed.element().lastIndex() <= member.applied()) {
            proposedBytes -= proposed.remove().bytes();
        }
    }

    private void answer(Incoming incoming, ValidationResult.Answer answer) {
        if (incoming.request() instanceof Request.Operation operation) {
            sessionService.answer(
                    incoming.connection(),
                    new PeerMessage.Answered(
                            operation.session(), operation.operation(), answer.index(), answer.result()));
        } else if (incoming.controlId() != 0) {
            // No transaction proves this answer. A leader that others have replaced may have decided on an old state.
            unproven.add(new Addressed<>(
                    incoming.connection(),
                    new PeerMessage.ControlAnswered(incoming.controlId(), answer.index(), answer.result())));
        }
    }

    // ---- sessions

    private void opened(SessionView session) {
        long timeout = TimeUnit.MILLISECONDS.toNanos(session.timeoutMillis());
        expiry.opened(session.id(), timeout, monotonicNanos.getAsLong());
    }

    /** Compares the digest of a member's state with those of the others. */
    void audit(int from, long index, long digest) {
        audit.report(from, index, digest);
    }

    private void onDifference(int differing, PeerMessage.Diverged found) {
        if (differing == member.id()) {
            throw new DivergedException(found);
        }
        sessionService.sendTo(differing, found);
    }

    void applied(Txn txn, long index) {
        if (index % DigestAudit.INTERVAL == 0) {
            audit(member.id(), index, member.state().digest());
        }
        if (validator == null) {
            return;
        }
        if (txn instanceof Txn.OpenSession) {
            member.state().session(index).ifPresent(this::opened);
        } else if (txn instanceof Txn.CloseSession close) {
            expiry.closed(close.session());
            portRequests.closed(close.session());
        } else if (txn instanceof Txn.Reap removed && removed.changes().size() >= REAP_BATCH && takesWrites()) {
            // A full batch suggests that more nodes are due. One batch per tick might not keep up.
            reap();
        }
    }

    /** Ends silent sessions, and removes empty containers and expired nodes. */
    void tick() {
        audit.tick();
        limitWaiting();
        if (!takesWrites()) {
            return;
        }
        // A write that arrived since the last round is a sign of life, too.
        noteHeard();
        expiry.expireSilent(monotonicNanos.getAsLong(), this::expire);
        reap();
    }

    private void reap() {
        if (member.applied() < reapIndex) {
            return;
        }
        NodeRemovalDelays delays = member.removalDelays();
        if (monotonicNanos.getAsLong() - markedNanos > delays.container().toNanos()) {
            emptyIndex = markedIndex;
            markedIndex = member.applied();
            markedNanos = monotonicNanos.getAsLong();
        }
        List<String> paths = member.state()
                .reapable(emptyIndex, wallMillis.getAsLong() - delays.ttl().toMillis(), REAP_BATCH);
        if (validator != null && !delays.unusedContainer().isZero()) {
            long beforeMillis =
                    wallMillis.getAsLong() - delays.unusedContainer().toMillis();
            validator.allowReapingUnusedBefore(beforeMillis);
            paths = new ArrayList<>(paths);
            paths.addAll(member.state().unusedContainers(beforeMillis, REAP_BATCH - paths.size()));
        }
        if (!paths.isEmpty()) {
            requests.add(new Incoming(0, 0, new Request.Reap(paths), 0));
            reapIndex = member.peer().nextIndex();
        }
    }
}
