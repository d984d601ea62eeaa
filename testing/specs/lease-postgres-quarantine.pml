/*
 * The length of the quarantine after a failover of PostgreSQL. The new primary may know nothing of a lease that an old
 * one has granted. Running clients end the quarantine by their stamps, and clients that have just started by the
 * server's clock.
 *
 * Property
 *   isExclusive: while GrantedTicket.isHeld() is true for a lease of a former primary, the new one cannot grant the
 *     lock.
 *
 * Bounds
 *   There are FAILOVERS failovers, and two session timeouts of SHORT and LONG ticks. Pauses have any length.
 *
 * Assumptions, from docs/guarantees.md
 *   - The old primary stops before the standby is promoted.
 *   - The standby has received the first session with the longest timeout.
 *   - The server's clock jumps forward at most once during a quarantine.
 *
 * Abstractions
 *   - Each failover loses a lease that has just been renewed with the longest timeout in use. That is the worst case.
 *   - The end of a quarantine rests on one stamp of one client, the observer, which gets it at any moment. The stamp
 *     arrives at once, because a delay would only make it look younger.
 *   - Replication and stamps are as in lease-postgres-failover.pml.
 *
 * Left out
 *   Clock drift, for which lease-postgres-expiry.pml shows the allowance, and restored backups. Also outdated calls,
 *   after which a client with lost stamps passes the check of the caller. If the clocks of the servers are in sync,
 *   those stamps lie below the epoch's, so they end no quarantine.
 */

#ifndef FAILOVERS
#define FAILOVERS 2
#endif
#ifndef JUMPS
#define JUMPS 1
#endif
#define SHORT 2
#define LONG 3

#define older(age) age = (age < LONG -> age + 1 : LONG)

/* The row of quorate.head, and the observer's row in quorate.sessions. The ages follow the server's clock. */
typedef Database {
    byte stamp = 1;
    byte epochStamp, observerStamp;
    byte longestTimeout = SHORT;
    bool isPromoted, isQuarantined, isOverdue;
    byte sinceOverdue
};
Database primary, standby, blank;
bool isLagging;
byte sinceEpoch, failovers, jumps;

byte longestInUse = SHORT;
byte lostLeaseTicks;
byte observedStamp, stampAge; /* The stamp is 0 until the observer has one. */

bool isExclusive = true, neverReached = true;

inline copy(source, target) {
    target.stamp = source.stamp;
    target.epochStamp = source.epochStamp;
    target.observerStamp = source.observerStamp;
    target.longestTimeout = source.longestTimeout;
    target.isPromoted = source.isPromoted;
    target.isQuarantined = source.isQuarantined;
    target.isOverdue = source.isOverdue;
    target.sinceOverdue = source.sinceOverdue
}

active proctype Environment() {
    do
    :: d_step { /* All clocks tick. */
        older(sinceEpoch);
        if :: primary.isOverdue -> older(primary.sinceOverdue) :: else fi;
        if :: standby.isOverdue -> older(standby.sinceOverdue) :: else fi;
        if :: observedStamp > 0 -> older(stampAge) :: else fi;
        lostLeaseTicks = (lostLeaseTicks > 0 -> lostLeaseTicks - 1 : 0) }
    :: d_step { /* The server's clock jumps far ahead. */
        jumps < JUMPS ->
        jumps++;
        sinceEpoch = LONG;
        primary.sinceOverdue = (primary.isOverdue -> LONG : 0) }
    :: d_step { /* Replication stops. */
        !isLagging && failovers < FAILOVERS ->
        isLagging = true;
        copy(primary, standby);
        primary.stamp++ }
    :: d_step { /* The primary stops, and the standby takes over. */
        (isLagging
#ifndef NO_REPLICATED_TIMEOUT
            && standby.longestTimeout >= primary.longestTimeout
#endif
        ) ->
        isLagging = false;
        failovers++;
        lostLeaseTicks = longestInUse;
        copy(standby, primary);
        copy(blank, standby);
        primary.isPromoted = true }
    od
}

#ifdef NO_LONGEST_TIMEOUT
#define WAIT SHORT
#else
#define WAIT primary.longestTimeout
#endif

/* Each routine first calls quorate.checked_head, so the first step precedes all others on a promoted server. */
#define isWaiting (!primary.isPromoted && primary.isQuarantined)

active proctype Clients() {
    do
    :: d_step { /* quorate.advance_epoch */
        primary.isPromoted ->
        primary.isPromoted = false;
        primary.isQuarantined = true;
#ifndef NO_RISING_EPOCH_STAMP
        primary.stamp++;
#endif
        primary.epochStamp = primary.stamp;
#ifndef NO_OVERDUE_RESET
        primary.isOverdue = false;
        primary.sinceOverdue = 0;
#endif
        sinceEpoch = 0;
        jumps = 0 }
    :: d_step { /* quorate.insert_session, with the long timeout */
        !primary.isPromoted ->
#ifndef NO_RECORDED_TIMEOUT
        primary.longestTimeout = LONG;
#endif
        longestInUse = LONG }
    :: d_step { /* quorate.renew of the observer, and Stamps.add */
        !primary.isPromoted && observedStamp == 0 ->
        primary.observerStamp = primary.stamp;
        observedStamp = primary.stamp }
    :: d_step { /* quorate.maintain, with stamps */
        (isWaiting && stampAge >= WAIT
#ifndef NO_CALLER_CHECK
            && primary.observerStamp >= observedStamp
#endif
#ifndef NO_STAMP_OF_THIS_EPOCH
            && primary.epochStamp <= observedStamp
#endif
        ) ->
#ifdef REACH_END_BY_STAMP
        neverReached = (failovers < FAILOVERS);
#endif
        primary.isQuarantined = false }
    :: d_step { /* quorate.maintain, without stamps: the first step */
        (isWaiting && !primary.isOverdue
#ifndef NO_FIRST_WAIT
            && sinceEpoch >= primary.longestTimeout
#endif
        ) -> primary.isOverdue = true }
    :: d_step { /* The second step. */
        (isWaiting && primary.isOverdue
#ifndef NO_SECOND_WAIT
            && primary.sinceOverdue >= primary.longestTimeout
#endif
        ) ->
#ifdef REACH_END_BY_CLOCK
        neverReached = (failovers < FAILOVERS);
#endif
        primary.isQuarantined = false }
    od
}

/* quorate.exchange_writes accepts a ticket. */
#define canGrant (!primary.isPromoted && !primary.isQuarantined)

active proctype Property() {
    do
    :: d_step { isExclusive = !(lostLeaseTicks > 0 && canGrant); assert(isExclusive); assert(neverReached) }
    od
}
