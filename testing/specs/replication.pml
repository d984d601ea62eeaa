/*
 * How the embedded quorum replicates its log: synchronization, broadcast and read rounds in the package
 * io.quorate.embedded.internal.zab, and steps 2 to 8 of the argument in its package-info.java.
 *
 * A record counts as committed as soon as any member applies it, because that member may then answer the client.
 *
 * Properties
 *   keepsCommitted   No committed record is lost or changed: each new leader has all of them, and no member applies
 *                    another record at the index of one.
 *   isOnMajority     A majority of the disks has the last committed record. It is checked with -DCHECK_DISKS, and
 *                    shows a loss without the further leader that keepsCommitted needs.
 *   isReadFresh      The index of a confirmed read covers each write that was committed before the read began.
 *
 * Bounds
 *   There are three members, EPOCHS leaders, and WRITES client writes in total. Each leader also logs a NEWLEADER
 *   record. The number of crashes and broken connections has no limit. With -DREADS, one read at a time is in progress,
 *   which is enough because reads change no log. With -DFIVE_MEMBERS there are five members.
 *
 * Assumptions
 *   A disk keeps the records that it has reported as durable. A connection delivers messages in order, or closes.
 *
 * Abstractions, and why they lose no behaviour
 *   - There is no election and no clock. Any member may try to lead, and any role may end or pause at any time.
 *   - Discovery is one step, at the moment when a follower sends the ACKEPOCH that completes the quorum. The
 *     candidate's log does not change during discovery. replication-epochs.pml shows that these moments have rising
 *     epochs, so this model numbers them 1, 2, 3. A promise to a candidate that fails only makes a member refuse more.
 *   - An epoch has one leader, so a record is identified by its index and its epoch. A log is an array of epochs.
 *   - Proposals, ACKs and commits are cumulative. Instead of queues, the model keeps how much was sent in each epoch.
 *     A receiver takes it at any later time or never, even after the sender has crashed or joined another epoch.
 *   - A follower promises, reports its history and truncates its log in one step. No other member can observe it in
 *     between, and a crash before the truncation leaves only the promise.
 *   - A follower acknowledges as soon as the NEWLEADER record is durable, and applies without waiting for UPTODATE.
 *     The code does both at the same time or later.
 *   - Followers keep no commit index, so they never halt to protect a committed record. Halting only removes steps.
 *   - All members begin alike, so member 0 is the first leader, and the members with the next numbers support it.
 *
 * Left out
 *   Snapshots, the files of the log and their recovery, hash collisions, sessions, and the wait of a reader until its
 *   member has applied the read index. Lost disks and changes of the member list have their own model. A message from a
 *   closed connection, or a storage completion for an earlier role, never arrives here: ZabPeer.handle drops both.
 */

#ifndef EPOCHS
#define EPOCHS 2
#endif
#ifndef WRITES
#define WRITES 1
#endif
#define LAST_INDEX (EPOCHS + WRITES)

#ifdef FIVE_MEMBERS
#define MEMBERS 5
#define countMembers(test) (test(0) + test(1) + test(2) + test(3) + test(4))
#define withAnyMember(step) if :: step(0) :: step(1) :: step(2) :: step(3) :: step(4) fi
#else
#define MEMBERS 3
#define countMembers(test) (test(0) + test(1) + test(2))
#define withAnyMember(step) if :: step(0) :: step(1) :: step(2) fi
#endif
#define QUORUM (MEMBERS / 2 + 1)

mtype = { LOOKING, LEADING, FOLLOWING };

typedef Log {
    byte epochAt[LAST_INDEX + 1]; /* indexes begin at 1; unused entries are 0 */
    byte last
}

/* The messages of one epoch. They are also the state of its leader. */
typedef Messages {
    Log proposed;               /* the leader's history and its proposals */
    byte newLeaderIndex;        /* Leading.newLeaderIndex */
    byte commitIndex;           /* UPTODATE and COMMIT; 0 until the epoch is established */
    byte announcedDurable;      /* the leader's ACK */
    byte acknowledged[MEMBERS]  /* the ACK of each follower */
}

mtype role[MEMBERS] = LOOKING;
byte promised[MEMBERS]; /* the epoch of the durable EpochPromise */
byte epoch[MEMBERS];    /* Role.epoch; 0 while the member is looking */
Log logOf[MEMBERS];     /* includes unsynced records */
byte onDisk[MEMBERS];   /* the last index that survives a crash */
byte durable[MEMBERS];  /* the last index that the storage has reported as durable */
Messages sentIn[EPOCHS];
byte lastEpoch, writes;
byte readEpoch;         /* the epoch whose leader has a read in progress, or 0 */

/* Only the properties read these variables. */
Log committed;
bool readMissesWrite;
bool keepsCommitted = true, isOnMajority = true, isReadFresh = true, neverReached = true;

/* These variables have a meaning only within one step. */
hidden byte at, common, matches, applied;

#define me _pid
#define myLog logOf[me]
#define sent sentIn[epoch[me] - 1]
#define isEstablished (sent.commitIndex > 0)
#define endEpoch(member) logOf[member].epochAt[logOf[member].last]
#define min(a, b) ((a) < (b) -> (a) : (b))
#define max(a, b) ((a) > (b) -> (a) : (b))
#define reach(condition) neverReached = !(condition); assert(neverReached)

inline append(records, recordEpoch) {
    records.epochAt[records.last + 1] = recordEpoch;
    records.last++
}

inline truncate(records, newLast) {
    for (at : newLast + 1 .. LAST_INDEX) {
        records.epochAt[at] = 0
    }
    records.last = newLast
}

/* Sets matches to whether this member's log equals another one up to an index. */
inline compareWith(records, through) {
    matches = true;
    for (at : 1 .. through) {
        matches = matches && myLog.epochAt[at] == records.epochAt[at]
    }
}

/* Extends another log by this member's records up to an index. */
inline copyTo(records, through) {
    for (at : records.last + 1 .. through) {
        append(records, myLog.epochAt[at])
    }
    skip /* Spin does not let a loop end a d_step. */
}

/* ZabPeer.applyThrough. The caller sets applied, because Spin rejects a conditional expression as an argument. */
inline apply() {
    common = min(applied, committed.last);
    compareWith(committed, common);
    keepsCommitted = matches;
    assert(keepsCommitted);
    copyTo(committed, applied)
}

/* ---- Discovery */

/* LogPoint.isAfter */
#if defined(NO_RECENCY_CHECK)
#define isMoreRecent(member) false
#elif defined(NO_EPOCH_IN_RECENCY)
#define isMoreRecent(member) (logOf[member].last > myLog.last)
#elif defined(NO_INDEX_IN_RECENCY)
#define isMoreRecent(member) (endEpoch(member) > endEpoch(me))
#else
#define isMoreRecent(member) \
    (endEpoch(member) != endEpoch(me) -> endEpoch(member) > endEpoch(me) : logOf[member].last > myLog.last)
#endif

#define maySupport(member) (role[member] == LOOKING && !isMoreRecent(member) && (lastEpoch > 0 || member < QUORUM))
#define hasPromised(member) (promised[member] > lastEpoch)

/* Following.onLeaderInfo and acknowledgeEpoch. The member's synchronization is a later step, follow. */
inline support(member) {
    maySupport(member) && !hasPromised(member) -> promised[member] = lastEpoch + 1
}

/* Leading.chooseEpoch and considerSynchronization */
inline gatherQuorum() {
    role[me] == LOOKING && lastEpoch < EPOCHS && (lastEpoch > 0 || me == 0) && countMembers(maySupport) >= QUORUM ->
    promised[me] = lastEpoch + 1;
    do
    :: countMembers(hasPromised) < QUORUM -> withAnyMember(support)
    :: else -> break
    od;
    lastEpoch++
}

/* ---- Synchronization */

/* Leading.beginSynchronization and LeaderLog.beginEpoch */
inline beginSynchronization() {
    compareWith(committed, committed.last);
    keepsCommitted = matches;
    assert(keepsCommitted);
    role[me] = LEADING;
    epoch[me] = lastEpoch;
    append(myLog, epoch[me]);
    sent.newLeaderIndex = myLog.last;
    copyTo(sent.proposed, myLog.last)
}

/* SyncPlan.between: sets common to the shorter end of the last epoch that both logs have. */
inline findCommonPoint() {
    common = myLog.last;
    at = sent.proposed.last;
#ifndef NO_COMMON_EPOCH
    do
    :: sent.proposed.epochAt[at] > myLog.epochAt[common] -> at--
    :: sent.proposed.epochAt[at] < myLog.epochAt[common] -> common--
    :: else -> break
    od;
#endif
    common = min(common, at);
#ifdef NO_KEPT_PREFIX
    common = (common < myLog.last -> 0 : common)
#endif
}

#ifdef NO_REFUSAL_OF_OLDER_EPOCH
#define accepts(offered) (offered >= endEpoch(me))
#else
#define accepts(offered) (offered >= promised[me])
#endif

#define leadsMyEpoch(member) (role[member] == LEADING && epoch[member] == epoch[me])

#ifdef NO_WAIT_BEFORE_FIRST_ACK
#define isSynchronized (endEpoch(me) == epoch[me])
#else
#define isSynchronized (myLog.epochAt[durable[me]] == epoch[me])
#endif

/* Following.acknowledge. The ACK is lost if the leader's role has ended. */
inline acknowledge() {
    if
    :: role[me] == FOLLOWING && countMembers(leadsMyEpoch) > 0 && isSynchronized ->
        sent.acknowledged[me] = max(sent.acknowledged[me], durable[me])
    :: else
    fi
}

/* Following.onLeaderInfo, Leading.synchronize, LeaderLog.sendTo, and Following.onDiff or onTruncate */
inline follow(leader) {
    d_step {
        role[me] == LOOKING && role[leader] == LEADING && accepts(epoch[leader]) ->
        role[me] = FOLLOWING;
        epoch[me] = epoch[leader];
#ifndef NO_PROMISE_OF_LATE_FOLLOWER
        promised[me] = max(promised[me], epoch[me]);
#endif
        findCommonPoint();
#ifdef REACH_TRUNCATED_LOG
        reach(common > 0 && common < myLog.last);
#endif
        truncate(myLog, common);
        onDisk[me] = min(onDisk[me], common);
        durable[me] = common;
        acknowledge()
    }
}

/* ---- Broadcast */

/* Leading.takesProposals */
#ifdef NO_WAIT_BEFORE_PROPOSALS
#define takesProposals true
#else
#define takesProposals isEstablished
#endif

/* Leading.propose and flush. The leader sends a record before its own copy is durable. */
inline propose() {
    role[me] == LEADING && takesProposals && writes < WRITES ->
    writes++;
    append(myLog, epoch[me]);
    append(sent.proposed, epoch[me])
}

/* Following.onPropose. The chain hash in Following.isNext compares all earlier records. */
inline onPropose() {
    role[me] == FOLLOWING && myLog.last < sent.proposed.last ->
#ifdef NO_CHAIN_HASH
    matches = true;
#else
    compareWith(sent.proposed, myLog.last);
#endif
    if
    :: matches -> append(myLog, sent.proposed.epochAt[myLog.last + 1])
    :: else
    fi
}

/* One more record reaches the disk. Then Leading.complete or Following.complete handles the completion. */
inline forceRecord() {
    onDisk[me] < myLog.last ->
    onDisk[me]++;
    durable[me] = max(durable[me], onDisk[me]);
    acknowledge()
}

#ifdef NO_OWN_EPOCH
#define nextCommit (sent.commitIndex + 1)
#else
#define nextCommit max(sent.commitIndex + 1, sent.newLeaderIndex)
#endif

/* Learners.isAtQuorum */
#ifdef NO_LEADER_FSYNC_BEFORE_COMMIT
#define hasCopy(member) ((member == me -> myLog.last : sent.acknowledged[member]) >= nextCommit)
#else
#define hasCopy(member) ((member == me -> durable[me] : sent.acknowledged[member]) >= nextCommit)
#endif

#ifdef NO_COMMIT_QUORUM
#define COPIES (QUORUM - 1)
#else
#define COPIES QUORUM
#endif

/* Leading.onAck, considerCommit and establish */
inline considerCommit() {
    role[me] == LEADING && countMembers(hasCopy) >= COPIES ->
    sent.commitIndex = nextCommit;
#ifdef REACH_COMMIT_BY_REPLACED_LEADER
    reach(epoch[me] < lastEpoch && sent.commitIndex > committed.last);
#endif
    applied = sent.commitIndex;
    apply()
}

#ifdef NO_COMMIT_BEFORE_APPLY
#define learnedCommit myLog.last
#else
#define learnedCommit min(sent.commitIndex, myLog.last)
#endif

/* Following.learnCommit and flush. The follower's own copy need not be durable. */
inline learnCommit() {
    role[me] == FOLLOWING && isSynchronized && isEstablished ->
    applied = learnedCommit;
    apply()
}

/* ---- The follower that commits before its leader */

/* Leading.readIndex */
#define readIndex max(sent.commitIndex, sent.announcedDurable)

#ifdef NO_LEADER_FSYNC_BEFORE_ACK
#define leadersCopy myLog.last
#else
#define leadersCopy durable[me]
#endif

#ifdef NO_CHECK_THAT_TWO_ARE_A_QUORUM
#define twoAreQuorum true
#else
#define twoAreQuorum (2 >= QUORUM)
#endif

/* Leading.acknowledge and Learners.sendAck */
inline acknowledgeAsLeader() {
    role[me] == LEADING && isEstablished && leadersCopy > readIndex && twoAreQuorum ->
    sent.announcedDurable = leadersCopy
}

#ifdef NO_FOLLOWER_FSYNC_BEFORE_COMMIT
#define onBothDisks min(sent.announcedDurable, myLog.last)
#else
#define onBothDisks min(sent.announcedDurable, durable[me])
#endif

/* Following.onAck and flush */
inline commitAsFollower() {
    role[me] == FOLLOWING && isSynchronized && sent.announcedDurable > 0 ->
#ifdef REACH_FOLLOWER_COMMITS_FIRST
    reach(onBothDisks > committed.last && countMembers(leadsMyEpoch) == 0);
#endif
    applied = onBothDisks;
    apply()
}

/* ---- Reads */

#ifdef NO_WAIT_BEFORE_READS
#define takesReads true
#else
#define takesReads isEstablished
#endif

#ifdef NO_ACK_IN_READ_INDEX
#define readAt sent.commitIndex
#else
#define readAt readIndex
#endif

/* The first record of an epoch is NEWLEADER. Each further one is a client's write. */
#define isWrite(position) (committed.epochAt[position] == committed.epochAt[position - 1])

/* LeaderDuties.begin and Leading.beginRound. The client asked earlier, when no more writes were committed than now. */
inline beginRound() {
    role[me] == LEADING && takesReads && readEpoch == 0 ->
    for (at : readAt + 1 .. committed.last) {
        readMissesWrite = readMissesWrite || isWrite(at)
    }
#ifdef REACH_READ_AT_STALE_LEADER
    reach(readMissesWrite);
#endif
    readEpoch = epoch[me]
}

/* Learners.haveAnswered. Only a member that still follows can answer a round that began after the read. */
#if defined(NO_ROUND)
#define answers(member) true
#elif defined(NO_NEW_ANSWER)
#define answers(member) (member == me || sent.acknowledged[member] > 0)
#else
#define answers(member) (member == me || (sent.acknowledged[member] > 0 && epoch[member] == epoch[me]))
#endif

/* Following.onPing, Leading.onPong and QuorumRounds.confirm. A delay of the PONG would not change the read's index. */
inline confirmRound() {
    role[me] == LEADING && readEpoch == epoch[me] && countMembers(answers) >= QUORUM ->
    isReadFresh = !readMissesWrite;
    assert(isReadFresh);
#ifdef REACH_READ_AFTER_FAILOVER
    reach(epoch[me] == 2 && committed.epochAt[2] == 1);
#endif
    readEpoch = 0
}

/* ---- The end of a role */

#define isInMyEpoch(member) (epoch[member] == epoch[me])

/* ZabPeer.startElection. It also clears the messages that have no receiver any more, which saves states. */
inline startElection() {
    if
    :: role[me] == LEADING ->
        for (at : 0 .. MEMBERS - 1) {
            sent.acknowledged[at] = 0
        }
        readEpoch = (readEpoch == epoch[me] -> 0 : readEpoch);
        readMissesWrite = readMissesWrite && readEpoch > 0
    :: else
    fi;
    if
    :: role[me] != LOOKING && countMembers(isInMyEpoch) == 1 ->
        truncate(sent.proposed, 0);
        sent.newLeaderIndex = 0;
        sent.commitIndex = 0;
        sent.announcedDurable = 0
    :: else
    fi;
    role[me] = LOOKING;
    epoch[me] = 0;
    durable[me] = myLog.last /* Looking.onSettled */
}

/*
 * The member loses its unsynced records, and restarts. If it has none, this step also stands for a timeout, a broken
 * connection or a hand-over, after which Looking.enter waits until the storage has settled.
 */
inline crash() {
#ifdef REACH_LEADER_LOSES_COMMITTED_RECORD
    reach(role[me] == LEADING && sent.commitIndex > onDisk[me]);
#endif
    truncate(myLog, onDisk[me]);
    startElection()
}

active [MEMBERS] proctype Member() {
    do
    :: atomic { gatherQuorum(); d_step { beginSynchronization() } }
    :: withAnyMember(follow)
    :: d_step { propose() }
    :: d_step { onPropose() }
    :: d_step { forceRecord() }
    :: d_step { considerCommit() }
    :: d_step { learnCommit() }
    :: d_step { acknowledgeAsLeader() }
    :: d_step { commitAsFollower() }
    :: d_step { role[me] != LOOKING || onDisk[me] < myLog.last -> crash() }
#ifdef READS
    :: d_step { beginRound() }
    :: d_step { confirmRound() }
#endif

    /* These steps exist only if a rule or an assumption is removed. */
#ifdef NO_FSYNC_BEFORE_COMPLETION
    :: d_step { durable[me] = myLog.last; acknowledge() }
#endif
#ifdef NO_SETTLING
    :: d_step { startElection() }
#endif
#ifdef NO_GAPLESS_STREAM
    :: d_step { role[me] == FOLLOWING && endEpoch(me) == epoch[me] && myLog.last + 1 < sent.proposed.last ->
        append(myLog, 0); append(myLog, epoch[me]) }
#endif
#ifdef NO_RELIABLE_DISK
    :: d_step { onDisk[me] > 0 -> onDisk[me]--; crash() }
#endif
    od
}

#ifdef CHECK_DISKS
#define storesLastCommitted(member) \
    (onDisk[member] >= committed.last && logOf[member].epochAt[committed.last] == committed.epochAt[committed.last])

active proctype Property() {
    do
    :: d_step { isOnMajority = countMembers(storesLastCommitted) >= QUORUM; assert(isOnMajority) }
    od
}
#endif
