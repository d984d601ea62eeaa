/*
 * The lease of a lock on the embedded quorum: SessionProof, SessionLink and SessionCore at the client, LeaderDuties and
 * SessionExpiry at the leader, up to GrantedTicket.isHeld().
 *
 * One client opens a session, holds a lock, and sends renewals, reads and a write. It may move to another member, and
 * the leader may change, any number of times. A replaced leader may not know it. Time may pass between any two steps,
 * so each process and each message may pause for any time. A round is a heartbeat that a quorum acknowledges.
 *
 * Property
 *   isExclusive: while isHeld() is true, no other client has been granted the lock.
 *
 * Bounds
 *   The session timeout has TIMEOUT ticks. The client follows one request at a time. It has one write, which it may
 *   repeat. The length of a run has no bound.
 *
 * Assumptions, from docs/guarantees.md
 *   - The client's clock loses no more than the margin during one timeout. Here, both are one tick.
 *   - No operator ends the session.
 *
 * Abstractions
 *   - Replication is one log. A new leader keeps all committed records and any prefix of the others. The rest never
 *     returns. A replaced leader commits nothing more, and no quorum acknowledges its further rounds.
 *   - The code takes the latest of many deadlines, and each depends on one request. Other requests are only further
 *     signs of life. They add no behaviour, because the leader may expire a session arbitrarily late. That also covers
 *     SessionExpiry.listeningTime, which does not count long pauses.
 *   - The client may renew and reconnect at any time. That includes the schedule of interval() and isOverdue().
 *   - The client's member may apply a record at any time after its commit, even before the leader does.
 *   - A renewal is a linearizable read that is not repeated. Both use SessionService.joinRound.
 *   - The other client gets the lock as soon as the end of the session is committed.
 *   - isHeld() is one step. The code reads the deadline before the clock, and an older deadline is never later. The
 *     model omits that a lost lease stays lost, which only makes isHeld() false more often.
 *   - Times are stored as ages, which stop growing where they no longer matter.
 *
 * Left out
 *   Clients of the ZooKeeper port, the queue of the lock, and the release of the lock.
 */

#ifndef TIMEOUT
#define TIMEOUT 4
#endif
#ifndef LOST_TICKS
#define LOST_TICKS 1 /* the ticks that the client's clock may miss */
#endif
#ifndef MARGIN
#define MARGIN 1
#endif
#define PROOF (TIMEOUT - MARGIN) /* SessionProof.proof */

#define older(age, limit) age = (age < limit -> age + 1 : limit)

mtype = {
    none, opening, read, write, close, /* requests */
    asked, begun, acknowledged,        /* the progress of a round */
    unknown, tracked, over             /* the session in SessionExpiry */
};

/* The log. Its first record opens the session. The index of a missing record is 0. */
#define OPEN_INDEX 1
byte lastIndex = OPEN_INDEX, commitIndex, writeIndex, closeIndex;
#define isCommitted(index) (index != 0 && index <= commitIndex)

/* The newest leader */
byte appliedIndex;
bool hasValidator = true;
mtype session = unknown;
byte silence;
bool isHeard; /* whether LeaderDuties.heard has a sign of life that is not timed yet */
chan requests = [3] of { mtype };

/* The client's member, and the network */
bool hasOldLeader;
bool isWriteUnderWay;
mtype round = none;

/* The client */
mtype request = opening;
byte sentAge;
bool isRepeated, hasWritten;
byte lease; /* GrantedTicket.provenNanos() */
byte lostTicks;
bool isClosedPublished;

bool isExclusive = true, neverReached = true;

/* -DHELD_AFTER=fact searches for a state in which the lock is held after that fact was recorded. */
#ifdef HELD_AFTER
mtype = { renewedByWrite, renewedByOldLeader, renewedBeforeTracking, repeatedWriteApplied, expiryWasUndone };
bool hasHappened;
#define record(fact, condition) hasHappened = hasHappened || (fact == HELD_AFTER && (condition))
#else
#define record(fact, condition) skip
#endif

/* ---- Time */

inline advanceLeaderClock() {
    if :: session == tracked -> older(silence, TIMEOUT) :: else fi
}

active proctype Time() {
    do
    :: d_step {
        advanceLeaderClock();
        if :: request != none -> older(sentAge, PROOF) :: else fi;
        if :: lease > 0 -> lease-- :: else fi
       }
    /* The client's clock is slow. A fast clock, or one that jumps forward, would only shorten the lease. */
    :: d_step { lostTicks < LOST_TICKS -> lostTicks++; advanceLeaderClock() }
    od
}

/* ---- The leader */

/* LeaderDuties.noteHeard and SessionExpiry.heardOf */
inline noteHeard() {
    if :: isHeard -> isHeard = false; silence = 0 :: else fi
}

/* SessionExpiry.isGone */
#ifdef RENEW_ENDING_SESSION
#define isGone false
#else
#define isGone (session == unknown -> OPEN_INDEX <= appliedIndex : session == over)
#endif

/* LeaderDuties.isDrained */
#ifdef SERVE_BEFORE_LOG_IS_APPLIED
#define isDrained true
#else
#define isDrained (appliedIndex == lastIndex)
#endif

#define isInState (appliedIndex >= OPEN_INDEX && (closeIndex == 0 || appliedIndex < closeIndex))

active proctype Leader() {
    do
    /* LeaderDuties.validator: a new leader starts the timeout again. */
    :: d_step {
        !hasValidator && isDrained;
        hasValidator = true;
        if
        :: isInState ->
            session = tracked;
#ifdef NEW_LEADER_SHORTENS_TIMEOUT
            silence = TIMEOUT / 2
#endif
        :: else
        fi
       }
    /* LeaderDuties.submit. A second copy in the queue would not be proposed. */
    :: d_step {
        isWriteUnderWay;
        isWriteUnderWay = false;
#ifndef WRITE_IS_NO_SIGN_OF_LIFE
        isHeard = true;
#endif
        if :: !(requests??[write]) -> requests!write :: else fi
       }
    /* LeaderDuties.run */
    :: d_step { isHeard -> noteHeard() }
    /* LeaderDuties.beginRound. SessionService.onConfirmed does not notify a session that is gone. */
    :: d_step {
        round == asked && !hasOldLeader && hasValidator;
        if
        :: isGone -> round = none
        :: else ->
#ifndef ROUND_IS_NO_SIGN_OF_LIFE
            isHeard = true;
#endif
            noteHeard();
            round = begun
        fi
       }
    /* LeaderDuties.tick, SessionExpiry.expireSilent and LeaderDuties.expire */
    :: d_step {
        session == tracked;
#ifndef TICK_IGNORES_NEW_WRITES
        noteHeard();
#endif
        if :: silence == TIMEOUT -> session = over; silence = 0; requests!close :: else fi
       }
    /* LeaderDuties.propose. Validator.validate refuses a write after the end, and applies no write twice. */
    :: d_step {
#ifdef WRITE_OVERTAKES_EXPIRY
        hasValidator && requests??[write];
#else
        hasValidator && requests?[write];
#endif
        requests??write;
        if :: closeIndex == 0 && writeIndex == 0 -> lastIndex++; writeIndex = lastIndex :: else fi
       }
    :: d_step {
        requests?close;
        if :: closeIndex == 0 -> lastIndex++; closeIndex = lastIndex :: else fi
       }
    /* LeaderDuties.applied */
    :: d_step {
        appliedIndex < commitIndex;
        appliedIndex++;
        if
        :: hasValidator && appliedIndex == OPEN_INDEX -> session = tracked
        :: appliedIndex == closeIndex -> session = unknown; silence = 0
        :: else
        fi
       }
    od
}

/* ---- The other members */

active proctype Quorum() {
    do
    /* Leading.considerCommit */
    :: d_step { commitIndex < lastIndex -> commitIndex++ }
    /* LeaderDuties.beginRound at a replaced leader. In the worst case, it still tracks the session. */
    :: d_step { round == asked && hasOldLeader -> round = begun }
    /* QuorumRounds. The acknowledgements may arrive after the leader was replaced. */
#ifdef NO_QUORUM_FOR_ROUND
    :: d_step { round == begun -> round = acknowledged }
#else
    :: d_step { round == begun && !hasOldLeader -> round = acknowledged }
#endif
    /* SessionService.follow creates the LeaderDuties of a new leader, which may not have applied any record yet. */
    :: atomic {
        do
        :: lastIndex > commitIndex && lastIndex > OPEN_INDEX -> lastIndex--
        :: break
        od;
        record(expiryWasUndone, closeIndex > lastIndex);
        writeIndex = (writeIndex > lastIndex -> 0 : writeIndex);
        closeIndex = (closeIndex > lastIndex -> 0 : closeIndex);
        do
        :: requests?_
        :: empty(requests) -> break
        od;
        appliedIndex = 0; hasValidator = false; session = unknown; silence = 0; isHeard = false;
        hasOldLeader = true; isWriteUnderWay = false
       }
    od
}

/* ---- The client */

/* SessionProof.confirmed, and its constructor */
inline confirmed() {
    if :: PROOF - sentAge > lease -> lease = PROOF - sentAge :: else fi
}

inline finish() {
    request = none; round = none; sentAge = 0; isRepeated = false
}

/* SessionCore.attach. SessionLink.pump sends the request again, and SessionOperation.begin notes the new time. */
inline reconnect() {
    if
    :: request == write -> sentAge = 0; isRepeated = true; isWriteUnderWay = !hasOldLeader
    :: request == read ->
        sentAge = 0;
#ifndef TRUST_OLD_CONNECTION
        round = asked /* SessionLink.whileConnected ignores the earlier round. */
#endif
#ifdef OPENING_FROM_LAST_REQUEST
    :: request == opening -> sentAge = 0
#endif
    :: else
    fi
}

#ifdef CLOSE_BEFORE_PUBLISHING
#define mayClose true
#else
#define mayClose isClosedPublished
#endif

#define maySend (request == none && !isClosedPublished)

active proctype Client() {
    do
    /* SessionOpening.onReply */
    :: d_step { request == opening && isCommitted(OPEN_INDEX) -> confirmed(); finish() }
    /* SessionCore.renew, or SessionLink.send for a read */
    :: d_step { maySend -> request = read; round = asked }
    /* The callback of SessionLink.touch, or SessionLink.finish for a read */
    :: d_step {
        round == acknowledged;
#ifdef RENEWAL_FROM_ANSWER
        sentAge = 0;
#endif
        record(renewedByOldLeader, hasOldLeader && PROOF - sentAge > lease);
        record(renewedBeforeTracking, !hasOldLeader && session == unknown && PROOF - sentAge > lease);
        confirmed(); finish()
       }
    /* The answer to a renewal never arrives. */
    :: d_step { request == read -> finish() }
#ifdef TRUST_LOCAL_READS
    :: d_step { request == none -> confirmed() }
#endif
    /* SessionLink.send for a write */
    :: d_step { maySend && !hasWritten -> request = write; hasWritten = true; isWriteUnderWay = !hasOldLeader }
    /* SessionLink.finish and SessionOperation.Writing.isProof */
    :: d_step {
        request == write && isCommitted(writeIndex);
#ifdef WRITE_FROM_ANSWER
        sentAge = 0;
#endif
#ifdef TRUST_REPEATED_WRITE
        isRepeated = false;
#endif
        record(repeatedWriteApplied, isRepeated);
        record(renewedByWrite, !isRepeated && PROOF - sentAge > lease);
        if :: !isRepeated -> confirmed() :: else fi;
        finish()
       }
    /* SessionCore.pump publishes CLOSED, and then asks the leader to end the session. */
    :: d_step { request == none -> isClosedPublished = true }
    :: d_step { request == none && mayClose && hasValidator && !(requests??[close]) -> requests!close }
    /* The next member follows the newest leader, or a replaced one. */
    :: d_step { hasOldLeader = false; reconnect() }
    :: d_step { hasOldLeader = true; reconnect() }
    od
}

/* GrantedTicket.isHeld. The news of the expiry may never arrive. */
#ifdef NO_DEADLINE
#define isHeld (request != opening && !isClosedPublished)
#else
#define isHeld (lease > 0 && !isClosedPublished)
#endif

active proctype Application() {
    do
    :: d_step {
        isHeld;
        isExclusive = !isCommitted(closeIndex);
        assert(isExclusive);
#ifdef HELD_AFTER
        neverReached = !hasHappened;
        assert(neverReached)
#endif
       }
    od
}
