package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.SessionRecord;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** The pending state of a session, as far as the leader needs it to judge the next request. */
final class PendingSession {

    final long id;
    final Txn.OpenSession opening;

    /** The answers of the last operations, which the applied state does not have yet. */
    final ArrayDeque<ValidationResult.Answer> answers = new ArrayDeque<>(2);

    /** Paths of the ephemeral nodes that pending proposals create and do not delete. */
    final Set<String> created = new LinkedHashSet<>();

    /** The last proposal that changed this session. */
    long index;

    /** The proposal that closes this session; 0 if there is none. */
    long closedAt;

    long lastOperation;
    long acknowledged;
    int ephemerals;
    long ephemeralPathBytes;

    /** Creates a session that a pending proposal opens. */
    PendingSession(long id, Txn.OpenSession opening) {
        this.id = id;
        this.opening = opening;
    }

    /** Creates a copy of an applied session. */
    PendingSession(SessionRecord record) {
        this(record.id, record.opening);
        lastOperation = record.lastOperation();
        acknowledged = record.acknowledged();
        ephemerals = record.ephemeralCount();
        ephemeralPathBytes = record.ephemeralPathBytes();
    }

    void record(long proposal, long operation, long newAcknowledged, Result result) {
        lastOperation = operation;
        acknowledged = newAcknowledged;
        answers.addLast(new ValidationResult.Answer(proposal, result));
    }

    /** Forgets the answers that the applied state has. */
    void forgetUpTo(long applied) {
        while (!answers.isEmpty() && answers.getFirst().index() <= applied) {
            answers.removeFirst();
        }
    }

    /** Returns the answer of a pending operation, or empty if it is not pending. */
    Optional<ValidationResult.Answer> answer(long operation) {
        long applied = lastOperation - answers.size();
        return operation <= applied
                ? Optional.empty()
                : answers.stream().skip(operation - applied - 1).findFirst();
    }
}
