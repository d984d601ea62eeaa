/*
 * The lease on one PostgreSQL server. A holder renews its session, and other clients expire it: running clients by
 * their stamps, and clients that have just started ("newcomers") by the server's clock.
 *
 * Property
 *   isExclusive: while GrantedTicket.isHeld() is true, no other client has been granted the lock.
 *
 * Bounds
 *   The session timeout has TIMEOUT ticks. The server runs two calls of the holder at once, of which the holder has
 *   abandoned one. Runs have any length, with any number of renewals, reconnections and pauses.
 *
 * Assumptions, from docs/guarantees.md
 *   - The holder's clock falls behind the other clocks by at most one tick in a timeout, also if its machine is
 *     suspended. That tick stands for 0.1 %.
 *   - The server's clock jumps forward at most once between two renewals.
 *   - No operator ends the session.
 *
 * Abstractions
 *   - Time can pass between any two steps, which is a pause. Times are ages that stop growing at the timeout, because
 *     the code compares them with nothing larger.
 *   - A waiter gets the lock as soon as the holder's session is removed. A real waiter gets it later.
 *   - A verdict rests on one stamp of one client, the observer. The model picks that stamp at any moment, and keeps of
 *     each other stamp only whether it is earlier or later.
 *   - A renewal updates and commits in one step, because it holds the lock of the row in between.
 *   - isHeld() may become true again after a renewal. The code ends the lease for good once it sees the deadline pass.
 *
 * Left out
 *   Backward jumps of the server's clock, the turns of the clients, forgotten stamps and fenced transactions only delay
 *   an expiry. Crashes, failovers and the queue of the lock are in lease-postgres-failover.pml.
 */

#ifndef TIMEOUT
#define TIMEOUT 3
#endif
#ifndef JUMPS
#define JUMPS 1
#endif

/* Proofs.provenNanos */
#ifdef NO_DRIFT_ALLOWANCE
#define PROOF TIMEOUT
#else
#define PROOF (TIMEOUT - 1)
#endif

/* quorate.stamp_older_than */
#ifdef NO_WHOLE_TIMEOUT
#define OLD_ENOUGH (TIMEOUT - 1)
#else
#define OLD_ENOUGH TIMEOUT
#endif

#define older(age) age = (age < TIMEOUT -> age + 1 : TIMEOUT)

/* The stamps, relative to that of the observer. */
#define NO_STAMP 0
#define EARLIER 1
#define OBSERVED 2
#define LATER 3

mtype = { idle, sent, begun, renewed, replied, received, keep, markOverdue, deadByStamp, deadByClock };

/* The server, with the holder's row in quorate.sessions. These two ages follow the server's clock. */
byte nextStamp = EARLIER;
bool sessionExists = true;
byte rowStamp = EARLIER;
bool isOverdue;
byte sinceRenewed, sinceOverdue;
byte jumpsSinceRenewal;

/* The holder. Its times follow its own clock. */
mtype call = idle;
byte callStamp, abandonedStamp; /* the stamps of the transactions that have begun */
byte sinceSent;
byte provenTicks = PROOF; /* the time until ExchangeSession.provenUntilNanos */
byte sinceMissedTick = TIMEOUT;
bool isClosed;

/* The other clients. */
mtype observerCall = idle;
byte stampAge;
mtype verdict = keep;
bool isRenewedSinceVerdict;
bool isOtherGranted;

bool isExclusive = true, neverReached = true;

/* GrantedTicket.isProven */
#ifdef NO_DEADLINE
#define isHeld (!isClosed)
#else
#define isHeld (!isClosed && provenTicks > 0)
#endif

inline tickOtherClocks() {
    older(sinceRenewed);
    if :: isOverdue -> older(sinceOverdue) :: else fi;
    if
    :: observerCall == received -> older(stampAge) /* Stamps.agesMillis */
#ifdef NO_AGE_FROM_ARRIVAL
    :: observerCall == sent || observerCall == replied -> older(stampAge)
#endif
    :: else
    fi
}

active proctype Time() {
    do
    :: d_step { /* All clocks tick. */
        tickOtherClocks();
        older(sinceMissedTick);
        if :: call != idle -> older(sinceSent) :: else fi;
        provenTicks = (provenTicks > 0 -> provenTicks - 1 : 0) }
    :: d_step { /* The holder's clock misses a tick. */
#ifndef NO_DRIFT_LIMIT
        sinceMissedTick >= TIMEOUT - 1 ->
#endif
        tickOtherClocks();
        sinceMissedTick = 0 }
    :: d_step { /* The server's clock jumps far ahead, which allows all that a smaller jump allows. */
        jumpsSinceRenewal < JUMPS ->
        jumpsSinceRenewal++;
        sinceRenewed = TIMEOUT;
        sinceOverdue = (isOverdue -> TIMEOUT : 0) }
#ifdef NO_MONOTONIC_AGE
    :: d_step { observerCall == received -> stampAge = TIMEOUT } /* The observer's wall clock jumps. */
#endif
    od
}

/* quorate.remove_session */
inline removeSession() {
    sessionExists = false;
    isOtherGranted = true
}

active proctype Holder() {
    do
    :: d_step { call == idle && !isClosed -> call = sent } /* ExchangeSession.send */
    :: d_step { /* ExchangeSession.onReply */
        call == replied ->
#ifdef NO_PROOF_FROM_SENDING
        sinceSent = 0;
#endif
        provenTicks = (sinceSent < PROOF -> PROOF - sinceSent : 0);
        call = idle;
        sinceSent = 0 }
    :: d_step { /* ExchangeSession.onFailure: the connection breaks, but the server may continue with the call. */
        call != idle ->
        if :: call == begun -> abandonedStamp = callStamp :: else fi;
        call = idle;
        callStamp = NO_STAMP;
        sinceSent = 0 }
    :: isClosed = true /* ExchangeSession.endInStore */
    :: d_step { /* ExchangeSession.removeFromStore, quorate.end_session */
#ifndef NO_CLOSED_BEFORE_REMOVAL
        isClosed ->
#endif
        removeSession() }
    od
}

/* quorate.renew, and the same update at the end of quorate.exchange_writes */
inline renew(stamp) {
    if
    :: sessionExists ->
#ifdef NO_GREATEST_STAMP
        rowStamp = stamp;
#else
        rowStamp = (stamp > rowStamp -> stamp : rowStamp);
#endif
#ifndef NO_OVERDUE_RESET
        isOverdue = false;
        sinceOverdue = 0;
#endif
        sinceRenewed = 0;
        jumpsSinceRenewal = 0;
        isRenewedSinceVerdict = (verdict != keep)
    :: else
    fi;
    stamp = NO_STAMP
}

/* A transaction gets its id, and so its stamp (quorate.stamp), before it gets the lock of the row. */
active proctype Server() {
    do
    :: d_step { call == sent -> callStamp = nextStamp; call = begun }
    :: d_step { call == begun -> renew(callStamp); call = renewed }
    :: d_step { /* quorate.exchange_reads */
#ifdef NO_SESSION_CHECK
        call == renewed ->
#else
        call == renewed && sessionExists ->
#endif
        call = replied }
    :: d_step { abandonedStamp == NO_STAMP -> abandonedStamp = nextStamp } /* An abandoned call arrives late. */
    :: d_step { abandonedStamp != NO_STAMP -> renew(abandonedStamp) }
    od
}

active proctype Observer() {
    observerCall = sent; /* SessionConnection.call */
    d_step { nextStamp = LATER; observerCall = replied }; /* Its own renewal gets the stamp OBSERVED. */
    observerCall = received /* Stamps.add */
}

/* quorate.end_silent_sessions. Its query reaches a verdict without a lock, and its loop then acts on it. */
active proctype Maintenance() {
    do
    :: d_step {
        (verdict == keep && observerCall == received && stampAge >= OLD_ENOUGH
#ifndef NO_STAMP_COMPARISON
            && rowStamp <= OBSERVED
#endif
        ) -> verdict = deadByStamp }
    :: d_step {
        (verdict == keep && !isOverdue
#ifndef NO_FIRST_WAIT
            && sinceRenewed == TIMEOUT
#endif
        ) -> verdict = markOverdue }
    :: d_step {
        (verdict == keep && isOverdue
#ifndef NO_SECOND_WAIT
            && sinceOverdue == TIMEOUT
#endif
        ) -> verdict = deadByClock }
    :: d_step {
        verdict != keep && sessionExists ->
        if
#ifndef NO_RECHECK
        :: isRenewedSinceVerdict
#endif
        :: else ->
            if
            :: verdict == markOverdue -> isOverdue = true
            :: else -> removeSession()
            fi
        fi;
#if defined(REACH_EXPIRY_BY_STAMP)
        neverReached = !(verdict == deadByStamp && isOtherGranted);
#elif defined(REACH_EXPIRY_BY_CLOCK)
        neverReached = !(verdict == deadByClock && isOtherGranted);
#elif defined(REACH_RENEWAL_AFTER_VERDICT)
        neverReached = !(verdict == deadByStamp && isHeld);
#elif defined(REACH_OVERDUE_HOLDER)
        neverReached = !(isOverdue && isHeld);
#endif
        assert(neverReached);
        verdict = keep;
        isRenewedSinceVerdict = false }
    od
}

active proctype Property() {
    do
    :: d_step { isExclusive = !(isHeld && isOtherGranted); assert(isExclusive) }
    od
}
