/*
 * Two clients compete for a lock on PostgreSQL, and client 0 has set flushLocks to false. Client 1 has the default
 * options, or also that option with -DRIVAL_SKIPS, or losslessFailover with -DRIVAL_IS_LOSSLESS. The server crashes and
 * loses the end of its log. With -DFAILOVER a standby that lags takes over instead. With -DSPLIT a synchronous standby
 * is promoted while the former primary keeps running, and each call can reach either server. With -DEVICTS an operator
 * can remove a ticket at any time, without a flush. With -DRELEASES a client with the default options may confirm its
 * release without a flush, and with -DNO_OPTION both clients have the default options.
 *
 * Properties
 *   isExclusive: while GrantedTicket.isHeld() is true, no other client has been granted the lock since this one was.
 *     An evicted holder is exempt, because an eviction does not wait for it.
 *   isFenced: a fenced transaction commits only while its ticket is the first. -DFAILOVER does not promise this, and
 *     -DONLY_LEASES skips the check, so that a search continues until it finds two holders.
 *   isOrdered: a holder commits no fenced transaction after the next one was granted the lock. It is checked together
 *     with isFenced.
 *   isFinal: once its release is confirmed, a client with the default options passes no fence or guard after the next
 *     one was granted the lock, even if its ticket has come back. -DFAILOVER does not promise this.
 *   isRemembered: a ticket whose release is confirmed exists only while its client remembers to repeat the release.
 *   isFree: with -DNO_OPTION, a crash causes no pause and ends no session.
 *
 * Bounds
 *   Each of the two clients has one session and one ticket. There are CRASHES crashes or promotions, and only the first
 *   is a promotion. The timeouts have TIMEOUT and RIVAL_TIMEOUT ticks. Runs have any length, and an outdated call can
 *   arrive at any time.
 *
 * Assumptions, from docs/guarantees.md
 *   - Crash recovery and a promotion empty an unlogged table.
 *   - The clock or the margin of a new epoch puts its stamps above the lost ones.
 *   - With -DFAILOVER, the old primary stops first, and the standby knows the longest timeout.
 *
 * Abstractions
 *   - Expiry, the end of a quarantine, the log and the stamps are as in lease-postgres-failover.pml. The model chooses
 *     in advance the moment after which nothing reaches the disk or the synchronous standby, and no flush returns.
 *   - A reply arrives at once. A delay would only shorten the lease, and outdated calls cover what it could hide.
 *   - A flushed reply follows its renewal at once. lease-postgres-failover.pml has the steps in between.
 *   - A release may always skip its flush. The schema allows that in fewer cases.
 *   - Each step is one transaction, so the marker and the head change together.
 *
 * Left out
 *   Fencing tokens, shared locks, entries other than tickets, and restored backups.
 */

#ifndef TIMEOUT
#define TIMEOUT 2
#endif
#ifndef RIVAL_TIMEOUT
#define RIVAL_TIMEOUT TIMEOUT
#endif
#ifndef CRASHES
#define CRASHES 1
#endif

#define NOBODY 2
#define other(c) (1 - c)
#define max(a, b) (a > b -> a : b)
#define countDown(ticks) ticks = (ticks > 0 -> ticks - 1 : 0)
#define timeoutOf(c) (c == 0 -> TIMEOUT : RIVAL_TIMEOUT)
#define LONGEST max(TIMEOUT, RIVAL_TIMEOUT)

#if defined(RIVAL_SKIPS)
#define hasOption(c) true
#elif defined(NO_OPTION)
#define hasOption(c) false
#else
#define hasOption(c) (c == 0)
#endif
#ifdef RIVAL_IS_LOSSLESS
#define isLossless(c) (c == 1)
#else
#define isLossless(c) false
#endif

mtype = { unopened, waiting, granted, released };

typedef Database {
    byte stamp;           /* quorate.stamp */
    byte epochStamp;
    bool isPromoted;      /* The timeline differs from that in quorate.head. */
    bool hasMarker;       /* quorate.crash_marker has its row. */
    byte pauseLimit;      /* the length of the running quarantine, or 0 without one */
    byte untilPauseEnds;
    byte rowStamp[2];     /* 0 if the session does not exist */
    byte lost[2];         /* sessions.lost_stamps, with one bit for each stamp */
    byte untilSilent[2];
    byte place[2];        /* the ticket's place in the queue from 1, or 0 without a ticket */
    bool missesRemoval[2] /* A ticket was removed by force at a revision that this client has not seen. */
};
/* "durable" is blank until the log stops reaching it. "former" is blank unless a former primary keeps running. */
Database primary, durable, former, blank;
bool isLagging;
byte crashes, highestLostStamp;

typedef Client {
    mtype state = unopened;
    bool isEvicted;
#ifdef RELEASES
    bool wasGranted, hasSentRelease, isConfirmed;
    bool remembers;  /* UnflushedReleases */
#endif
    byte stamp;      /* SessionConnection.stamp */
    byte provenTicks /* the time until ExchangeSession.provenUntilNanos */
};
Client client[2];

byte lastGranted = NOBODY;
bool isExclusive = true, isFenced = true, isOrdered = true, isFinal = true, isRemembered = true, isFree = true;
bool neverReached = true;

/* GrantedTicket.isProven */
#define isHeld(c) (client[c].state == granted && client[c].provenTicks > 0)
#define isActive(c) (client[c].state == waiting || client[c].state == granted)

#define exists(db, c) (db.rowStamp[c] > 0)
#define hasStamp(db, c) (exists(db, c) && db.rowStamp[c] >= client[c].stamp)
#define knowsStamp(db, c) (hasStamp(db, c) && (db.lost[c] & (1 << client[c].stamp)) == 0)
#define isQuarantined(db) (db.pauseLimit > 0)
#define hasCrashed(db) (!db.hasMarker)
#define isChecked(db) (!db.isPromoted && !hasCrashed(db))

/* Only the primary can flush, because a former one waits for its standby. */
#ifdef FAILOVER
#define canFlush (!isLagging || crashes == 0)
#else
#define canFlush (!isLagging)
#endif

inline copySession(from, to, c) {
    to.rowStamp[c] = from.rowStamp[c];
    to.lost[c] = from.lost[c];
    to.untilSilent[c] = from.untilSilent[c];
    to.place[c] = from.place[c];
    to.missesRemoval[c] = from.missesRemoval[c]
}

inline copy(source, target) {
    target.stamp = source.stamp;
    target.epochStamp = source.epochStamp;
    target.isPromoted = source.isPromoted;
    target.hasMarker = source.hasMarker;
    target.pauseLimit = source.pauseLimit;
    target.untilPauseEnds = source.untilPauseEnds;
    copySession(source, target, 0);
    copySession(source, target, 1)
}

/* quorate.advance_epoch */
inline advanceEpoch(db) {
    db.stamp = max(highestLostStamp, db.stamp) + 1;
    db.epochStamp = db.stamp;
    db.untilPauseEnds = db.pauseLimit;
    db.untilSilent[0] = (exists(db, 0) -> TIMEOUT : 0);
    db.untilSilent[1] = (exists(db, 1) -> RIVAL_TIMEOUT : 0)
}

#define optionTimeout(db, c) (hasOption(c) && exists(db, c) -> timeoutOf(c) : 0)
#ifdef NO_LONGEST_PAUSE
#define neededPause(db) (optionTimeout(db, 1) > 0 -> optionTimeout(db, 1) : optionTimeout(db, 0))
#else
#define neededPause(db) max(optionTimeout(db, 0), optionTimeout(db, 1))
#endif

/* quorate.pause_after_crash */
inline pauseAfterCrash(db, c) {
    db.hasMarker = true;
    if
    :: neededPause(db) == 0
#ifdef NO_SECOND_PAUSE
    :: neededPause(db) > 0 && isQuarantined(db)
#endif
    :: else ->
#if defined(NO_PAUSE)
#elif defined(NO_PAUSE_IF_LOSSLESS)
        db.pauseLimit = (isQuarantined(db) -> LONGEST : (isLossless(c) -> 0 : neededPause(db)));
#elif defined(NO_RUNNING_PAUSE)
        db.pauseLimit = neededPause(db);
#else
        db.pauseLimit = (isQuarantined(db) -> LONGEST : neededPause(db));
#endif
#ifdef NO_EPOCH
        db.stamp = max(highestLostStamp, db.stamp); /* New transactions get the ids of the lost ones. */
        db.untilPauseEnds = db.pauseLimit
#else
        advanceEpoch(db)
#endif
    fi
}

/* quorate.checked_head, in a call of client c */
inline checkHead(db, c) {
    if
    :: db.isPromoted ->
        db.isPromoted = false;
        db.pauseLimit = (isLossless(c) -> db.pauseLimit : LONGEST);
        advanceEpoch(db)
    :: else
    fi;
    if :: hasCrashed(db) -> pauseAfterCrash(db, c) :: else fi
}

inline stampSession(db, c) {
    db.rowStamp[c] = db.stamp;
    db.untilSilent[c] = timeoutOf(c)
}

/* The update in quorate.renew, which also records the stamps between the session's and the epoch's. */
inline renew(db, c) {
    if
    :: db.rowStamp[c] < db.epochStamp -> db.lost[c] = db.lost[c] | ((1 << db.epochStamp) - (2 << db.rowStamp[c]))
    :: else
    fi;
    stampSession(db, c)
}

inline removeTicket(db, c) {
    db.place[c] = 0;
    db.place[other(c)] = (db.place[other(c)] > 0 -> 1 : 0)
}

/* quorate.note_removal */
inline noteRemoval(db, c) {
    db.missesRemoval[other(c)] = db.missesRemoval[other(c)] ||
        (db.place[c] > 0 && hasOption(other(c)) && exists(db, other(c)))
}

#define me client[_pid]

/* LocalQueue */
inline receive(db) {
    me.stamp = db.rowStamp[_pid];
    if
    :: me.state == waiting && db.place[_pid] == 1 && me.provenTicks > 0 -> me.state = granted; lastGranted = _pid
    :: else
    fi
}

#ifdef NO_FLUSH_IN_NEW_EPOCH
#define isOfThisEpoch(db) true
#else
#define isOfThisEpoch(db) (me.stamp >= db.epochStamp)
#endif
#ifdef NO_FLUSH_AFTER_REMOVAL
#define hasSeenRemovals(db) true
#else
#define hasSeenRemovals(db) (!db.missesRemoval[_pid])
#endif
#ifdef NO_FLUSH_BY_DEFAULT
#define maySkip true
#else
#define maySkip hasOption(_pid)
#endif
#ifdef NO_CRASH_CHECK_IN_WRITE
#define passesHead(db) (!db.isPromoted)
#else
#define passesHead(db) isChecked(db)
#endif

#ifdef NO_CHECK_OF_RELEASE
#define hasRelease(db) (me.remembers || db.place[_pid] == 0)
#else
#define hasRelease(db) (db.place[_pid] == 0)
#endif

/* The steps of a session that need no flush, so that a former primary performs them too. */
inline serve(db) {
    if
    :: d_step { /* quorate.exchange_writes */
        hasStamp(db, _pid) && me.stamp >= db.epochStamp && passesHead(db) && !isQuarantined(db) ->
        if
        :: me.state == waiting && db.place[_pid] == 0 -> db.place[_pid] = db.place[other(_pid)] + 1
        :: me.state == released ->
#ifdef RELEASES
            me.hasSentRelease = true;
#ifndef NO_FLUSH_AFTER_REPETITION
            if :: me.remembers -> noteRemoval(db, _pid) :: else fi;
#endif
#endif
            removeTicket(db, _pid)
        :: else
        fi;
        stampSession(db, _pid) }
#ifdef RELEASES
    :: d_step { /* quorate.exchange_writes and quorate.release_reply, in one transaction without a flush */
        (me.state == released && !hasOption(_pid) && !me.hasSentRelease
            && hasStamp(db, _pid) && me.stamp >= db.epochStamp && passesHead(db) && !isQuarantined(db)) ->
#ifndef NO_FLUSH_AFTER_RELEASE
        noteRemoval(db, _pid);
#endif
        removeTicket(db, _pid);
        stampSession(db, _pid);
#ifdef NO_OLD_STAMP_FOR_RELEASE
        me.stamp = db.rowStamp[_pid];
#endif
        me.hasSentRelease = true;
        me.isConfirmed = true;
        me.remembers = true }
#endif
    :: d_step { exists(db, _pid) -> checkHead(db, _pid); renew(db, _pid) } /* quorate.renew, perhaps outdated */
    :: d_step { /* quorate.exchange_reads without a flush, and ExchangeSession.onReply */
        (isActive(_pid) && passesHead(db) && knowsStamp(db, _pid)
            && maySkip && isOfThisEpoch(db) && hasSeenRemovals(db)) ->
#ifndef NO_STAMP_AFTER_SNAPSHOT
        if :: db.rowStamp[_pid] >= db.epochStamp -> db.rowStamp[_pid] = db.stamp :: else fi;
#endif
#ifdef NO_FLUSH_FOR_PROOF
        renew(db, _pid);
        me.provenTicks = timeoutOf(_pid);
#endif
        receive(db) }
    :: d_step { /* quorate.remove_session: another client expires the session, or its owner closes it. */
        (exists(db, _pid) && (db.untilSilent[_pid] == 0 || me.state == released)
            && isChecked(db) && !isQuarantined(db)) ->
        noteRemoval(db, _pid);
        db.missesRemoval[_pid] = false;
        db.rowStamp[_pid] = 0;
        db.lost[_pid] = 0;
        db.untilSilent[_pid] = 0;
        removeTicket(db, _pid) }
#ifdef EVICTS
    :: d_step { /* quorate.apply_commit for Admin.evict, or quorate.delete_key */
        db.place[_pid] > 0 && isChecked(db) && !isQuarantined(db) ->
#ifndef NO_FLUSH_AFTER_EVICTION
        noteRemoval(db, _pid);
#endif
        me.isEvicted = (me.state == granted);
        removeTicket(db, _pid) }
#endif
    fi
}

#ifdef NO_FLUSH_OF_OPENING
#define canOpen (canFlush || hasOption(_pid))
#else
#define canOpen canFlush
#endif

/* A client, and the servers' work on its session. The process ids are 0 and 1. */
active [2] proctype Session() {
    d_step { /* quorate.insert_session */
        primary.stamp > 0 && canOpen ->
        checkHead(primary, _pid);
        stampSession(primary, _pid);
        me.state = waiting;
        me.stamp = primary.stamp;
        me.provenTicks = timeoutOf(_pid) };
    do
    :: serve(primary)
#ifdef SPLIT
    :: serve(former)
#endif
    :: d_step { /* quorate.renew, and quorate.exchange_reads with a flush */
        isActive(_pid) && canFlush && knowsStamp(primary, _pid) ->
        checkHead(primary, _pid);
        renew(primary, _pid);
        primary.missesRemoval[_pid] = false;
        if
        /* SessionConnection.mayHaveExpiredBeforeFailover */
        :: me.stamp < primary.epochStamp && (isQuarantined(primary) || !isLossless(_pid)) && me.provenTicks == 0 ->
            me.state = released
        :: else -> me.provenTicks = timeoutOf(_pid); receive(primary)
        fi }
#ifdef RELEASES
    :: d_step { /* A flushed reply. The server postpones the exchange unless it has the release. */
        me.state == released && !hasOption(_pid) && canFlush && knowsStamp(primary, _pid) && hasRelease(primary) ->
        me.hasSentRelease = true;
        me.isConfirmed = true;
        me.remembers = false }
#endif
    :: d_step { /* GrantedTicket.release */
        isActive(_pid) ->
#ifdef RELEASES
        me.wasGranted = (me.state == granted);
#endif
        me.state = released;
        me.provenTicks = 0 }
    od
}

inline tick(db) {
    countDown(db.untilSilent[0]);
    countDown(db.untilSilent[1]);
    countDown(db.untilPauseEnds)
}

active proctype Environment() {
    d_step { primary.stamp = 1; primary.hasMarker = true };
    do
    :: d_step {
        countDown(client[0].provenTicks);
        countDown(client[1].provenTicks);
        tick(primary);
        tick(durable);
        tick(former) }
    :: d_step { /* The log stops reaching the disk or the standby. */
        !isLagging && crashes < CRASHES ->
        isLagging = true;
        copy(primary, durable);
        primary.stamp++ }
    :: d_step { /* The server recovers from a crash, or the standby is promoted. */
        isLagging ->
#if defined(REACH_LOST_TICKET)
        neverReached = !(isHeld(0) && durable.place[0] == 0);
#elif defined(REACH_SECOND_CRASH)
        neverReached = !(isHeld(0) && isQuarantined(primary) && !knowsStamp(primary, 0));
#endif
#ifndef NO_MARGIN
        highestLostStamp = max(highestLostStamp, primary.stamp);
#endif
#ifdef SPLIT
        if :: crashes == 0 -> copy(primary, former) :: else fi;
#endif
        copy(durable, primary);
        copy(blank, durable);
#ifndef NO_EMPTIED_MARKER
        primary.hasMarker = false;
#endif
#if defined(SPLIT) || defined(FAILOVER)
        primary.isPromoted = primary.isPromoted || crashes == 0;
#endif
        isLagging = false;
        crashes++ }
    :: d_step { checkHead(primary, 0) } /* quorate.maintain, called by a further client with the options of either */
    :: d_step { checkHead(primary, 1) }
    :: d_step { isChecked(primary) && primary.untilPauseEnds == 0 -> primary.pauseLimit = 0 }
    od
}

/* quorate.protect and quorate.check_fence. The commit flushes. */
#if defined(NO_STAMP_IN_FENCE)
#define passesStamp(c) true
#elif defined(NO_LOST_STAMPS_IN_FENCE)
#define passesStamp(c) hasStamp(primary, c)
#else
#define passesStamp(c) knowsStamp(primary, c)
#endif
#define passesGuards(c) (primary.place[c] > 0 && (!hasOption(c) || passesStamp(c)))
#define canCommit(c) (client[c].state == granted && canFlush && passesGuards(c))
#define holdsAlone(c) (!isHeld(c) || lastGranted == c || client[c].isEvicted)

#define isBack(c) (client[c].isConfirmed && primary.place[c] > 0)
#define staysOut(c) (!(isBack(c) && client[c].wasGranted && canFlush) || lastGranted == c)
#define keepsSession(c) (!exists(primary, c) || knowsStamp(primary, c))

active proctype Property() {
    do
    :: d_step {
        isExclusive = holdsAlone(0) && holdsAlone(1);
        assert(isExclusive);
#if !defined(FAILOVER) && !defined(ONLY_LEASES)
        isFenced = (!canCommit(0) || primary.place[0] == 1) && (!canCommit(1) || primary.place[1] == 1);
        assert(isFenced);
        isOrdered = (!canCommit(0) || lastGranted == 0) && (!canCommit(1) || lastGranted == 1);
        assert(isOrdered);
#endif
#if defined(RELEASES) && !defined(FAILOVER)
        isFinal = staysOut(0) && staysOut(1);
        assert(isFinal);
        isRemembered = (!isBack(0) || client[0].remembers) && (!isBack(1) || client[1].remembers);
        assert(isRemembered);
#endif
#if defined(NO_OPTION) && !defined(FAILOVER) && !defined(SPLIT)
        isFree = !isQuarantined(primary) && keepsSession(0) && keepsSession(1);
        assert(isFree);
#endif
#if defined(REACH_SURVIVING_LEASE)
        neverReached = !(isHeld(0) && isQuarantined(primary) && primary.untilPauseEnds == 0);
#elif defined(REACH_SUCCESSOR)
        neverReached = !(crashes == CRASHES && isHeld(1) && client[0].state == granted && primary.epochStamp > 0);
#elif defined(REACH_EVICTED_HOLDER)
        neverReached = !(crashes == CRASHES && client[1].isEvicted && isHeld(1) && isHeld(0));
#elif defined(REACH_RETURNED_TICKET)
        neverReached = !(isBack(0) && primary.place[1] == 2);
#elif defined(REACH_GRANT_BY_FORMER)
        neverReached = !(isHeld(0) && former.place[0] == 1 && primary.place[0] == 0 && isQuarantined(primary));
#endif
        assert(neverReached) }
    od
}
