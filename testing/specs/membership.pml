/*
 * The embedded quorum while its members change and their disks are replaced. The Java names are those of the package
 * io.quorate.embedded.internal.zab, whose package comment has the arguments that this model checks.
 *
 * A "machine" is one disk of a member, with the process that runs on it. Each member has a first machine. A further
 * machine begins with an empty disk and without a vote. Any machine may stop for any time, so a lost disk is a machine
 * that takes no more steps, and an old disk returns when its machine continues. The old and the new machine of a
 * member may even run at the same time. Any machine may try to lead at any moment.
 *
 * Properties
 *   hasOneLeader    Each epoch has at most one leader.
 *   keepsCommitted  A new leader has all committed records, and no commit contradicts another one.
 *   readIsCurrent   A read that a quorum confirms sees all committed records, and so each acknowledged write.
 *
 * Bounds, which membership.checks sets for each search
 *   MEMBERS    The number of members. The first VOTERS of them vote at the beginning.
 *   NEW_DISKS  The number of further machines. They may belong to the same voter, or to different ones.
 *   EPOCHS     The number of epochs with a log, at most 4. The election of one more leader is also checked.
 *   RECORDS    The number of writes, admissions and member lists in all epochs together. NEWLEADER does not count.
 *   CHANGES    The number of those records that may be member lists.
 *   WRITES     The number of those records that may be writes. The properties treat all records alike.
 *
 * Assumptions, from docs/guarantees.md
 *   - A disk returns with the content of its last use, and not as an older copy.
 *   - A member with an empty disk does not take it for the beginning of a new cluster.
 *   - The disks of a member have different numbers.
 *
 * Abstractions, and why they hide no violation
 *   - There are no messages: an election is one step, and a leader sees at once what a follower has stored. Each
 *     message belongs to one epoch, and a machine never returns to an earlier epoch. So a real run can be reordered
 *     such that each message arrives at once or never, and the elections happen in the order of their epochs.
 *   - A failed election is left out. Its promises only prevent steps, and leave gaps in the numbers of the epochs.
 *   - A crash needs no step. A follower's state is only its disk, and a leader's log in memory is apart from its disk.
 *   - A leader commits as soon as a quorum has a record. No member can commit it earlier, not even a follower that
 *     commits before its leader. An earlier commit only allows more steps.
 *   - A read is one step. If a slow read misses a commit of a later epoch, it also misses it in the run in which the
 *     members that answered stay with their leader until the read ends.
 *   - Members without a vote may always follow, and gain a vote at any time. The code is stricter in order to stay
 *     available: it disconnects a removed member, and waits until a new one keeps up. A list that only changes
 *     observers or joining members acts like a write.
 *   - A replaced disk is refused, but does not halt at the refusal. That also allows more runs than the code.
 *   - The first voters are interchangeable, so member 0 leads the first epoch.
 *
 * Left out
 *   The replication model checks the single messages, and reads of records that a follower has committed first. This
 *   model also leaves out snapshots, formats, the forced recovery from one survivor, and whether the quorum progresses.
 */

#ifndef MEMBERS
#define MEMBERS 3
#endif
#ifndef VOTERS
#define VOTERS MEMBERS
#endif
#ifndef NEW_DISKS
#define NEW_DISKS 0
#endif
#ifndef EPOCHS
#define EPOCHS 2
#endif
#ifndef RECORDS
#define RECORDS 2
#endif
#ifndef CHANGES
#define CHANGES 0
#endif
#ifndef WRITES
#define WRITES 0
#endif
#define MACHINES (MEMBERS + NEW_DISKS)

/* Sets of members, machines and records have one bit for each element. */
#define only(element) (1 << (element))
#define has(set, element) (((set) >> (element)) & 1)
#define containsAll(set, subset) (((subset) & ~(set)) == 0)
#define firstOf(set) ((set) & -(set))
#define sizeOf(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4))
#define FIRST_VOTERS (only(VOTERS) - 1)

/*
 * Records are numbered by their epoch and then by their position, and a log is a set of records. So the more recent of
 * two logs is the larger number (LogPoint.isAfter). Record 0 is the beginning of all logs.
 */
#define newLeaderRecord(epoch) (1 + ((epoch) - 1) * (RECORDS + 1))
#if MEMBERS > 5 || MACHINES > 8 || EPOCHS > 4 || newLeaderRecord(EPOCHS + 1) > 31
#error The sets are too small for these bounds.
#endif

/* The MembershipState of a log that ends with each record. */
byte votersAfter[newLeaderRecord(EPOCHS + 1)];   /* the members that vote */
byte replacedAfter[newLeaderRecord(EPOCHS + 1)]; /* the machines for which MembershipState.isReplaced is true */

/* The DurableState of each machine. */
byte memberOf[MACHINES];
byte promised[MACHINES]; /* EpochPromise.epoch */
bool mayVote[MACHINES];  /* EpochPromise.voter */
int stored[MACHINES];    /* the log on the disk */

/* The memory of each epoch's leader. All of it is 0 while the epoch has no leader. */
typedef Leading {
    int proposed;   /* LeaderLog, with the records that are not durable yet */
    byte machine;
    byte last;      /* the last record of that log */
    byte commit;    /* the last record of this epoch that is committed, or 0 */
    byte change     /* MemberChanges.lastChange, or 0 once it is committed */
}
Leading leading[EPOCHS + 1];
byte admission[MACHINES]; /* Learner.admission, at the leader that the machine follows */

byte newestEpoch, records, changes, writes;
int committed; /* all records that any leader has committed; only the properties read it */

/* The choices within one step. They are 0 between steps. */
byte chosen, supporters, supportingMembers, candidateLast;

/* Temporary values within one d_step. */
hidden int i, members, prefix, nextCommit, newEpoch;
hidden byte hasOneLeader, keepsCommitted, readIsCurrent, neverReached;

#define reached(condition) neverReached = !(condition); assert(neverReached)

/* The rules. Each switch removes one of them. */

/* Looking.onSettled: a candidate counts with the last list in its log, committed or not. */
#ifdef NO_LIST_FROM_LOG
#define candidateVoters FIRST_VOTERS
#else
#define candidateVoters votersAfter[candidateLast]
#endif

/* LeaderLog.append: a leader counts with a list as soon as it has logged it. */
#ifdef NO_NEW_LIST_AT_ONCE
#define leaderVoters(epoch) votersAfter[newLeaderRecord(epoch)]
#else
#define leaderVoters(epoch) votersAfter[leading[epoch].last]
#endif

/* MemberChanges.mayFollow: a leader refuses a disk that was replaced according to its log. */
#ifdef NO_REFUSAL_OF_OLD_DISK
#define isRefused(m, record) false
#else
#define isRefused(m, record) (mayVote[m] && has(replacedAfter[record], m))
#endif

/* Looking.onSettled: a machine halts if its own log names another disk. Here it only does not lead. */
#ifdef NO_CHECK_OF_OWN_DISK
#define knowsItIsReplaced(m) false
#else
#define knowsItIsReplaced(m) (mayVote[m] && has(replacedAfter[candidateLast], m))
#endif

/* Looking.reconsider: a candidate must be a voter on its own list, with a disk that counts. */
#if defined(NO_LIST_CHECK_OF_CANDIDATE)
#define mayLead(m) mayVote[m]
#elif defined(NO_DISK_CHECK_OF_CANDIDATE)
#define mayLead(m) has(candidateVoters, memberOf[m])
#else
#define mayLead(m) (mayVote[m] && has(candidateVoters, memberOf[m]))
#endif

/* Leading.considerSynchronization and Following.acknowledgeEpoch: the same holds for its supporters. */
#if defined(NO_LIST_CHECK_OF_SUPPORTER)
#define maySupport(m) mayVote[m]
#elif defined(NO_DISK_CHECK_OF_SUPPORTER)
#define maySupport(m) has(candidateVoters, memberOf[m])
#else
#define maySupport(m) (mayVote[m] && has(candidateVoters, memberOf[m]))
#endif

/* Learners.isActiveVoter: the same holds for the followers that count for a commit or a read. */
#if defined(NO_LIST_CHECK_OF_FOLLOWER)
#define isVoter(m, epoch) mayVote[m]
#elif defined(NO_DISK_CHECK_OF_FOLLOWER)
#define isVoter(m, epoch) has(leaderVoters(epoch), memberOf[m])
#else
#define isVoter(m, epoch) (mayVote[m] && has(leaderVoters(epoch), memberOf[m]))
#endif

/* Leading.changeMembers and MemberChanges.isLastComplete: the commits for which a new list waits. */
#if defined(NO_WAIT_FOR_OWN_EPOCH)
#define mayChange(epoch) (leading[epoch].change == 0)
#elif defined(NO_WAIT_FOR_LAST_CHANGE)
#define mayChange(epoch) isEstablished(epoch)
#else
#define mayChange(epoch) (isEstablished(epoch) && leading[epoch].change == 0)
#endif

/* MemberChanges.refusal: a leader keeps its own vote. */
#ifdef NO_LEADER_KEEPS_VOTE
#define mayChangeVoteOf(member) (member < MEMBERS)
#else
#define mayChangeVoteOf(member) (member < MEMBERS && member != memberOf[self])
#endif

/* MemberChanges.admit: the admission must be committed, and durable on the new disk. */
#if defined(NO_COMMIT_OF_ADMISSION)
#define isAdmissionSafe(m) has(stored[m], admission[m])
#elif defined(NO_ADMISSION_ON_NEW_DISK)
#define isAdmissionSafe(m) (leading[promised[m]].commit >= admission[m])
#else
#define isAdmissionSafe(m) (leading[promised[m]].commit >= admission[m] && has(stored[m], admission[m]))
#endif

/* The steps. In all of them, "self" is the machine that acts. */

#define self (_pid - 1)
#define ownEpoch promised[self]
#define ownLeader leading[ownEpoch]
#define isMajority(set, voters) (2 * sizeOf(set) > sizeOf(voters))
#define isEstablished(epoch) (leading[epoch].commit != 0)
#define leads(m, epoch) (leading[epoch].last != 0 && leading[epoch].machine == m)
#define takesProposals (isEstablished(ownEpoch) && records < RECORDS)
#define committedBy(leader) (leader.proposed & (only(leader.commit + 1) - 1))

/* ZabPeer.known, MemberChanges.mayFollow and Following.onLeaderInfo. */
#define mayFollow(m, epoch) (leading[epoch].last != 0 && promised[m] <= epoch \
    && memberOf[m] != memberOf[leading[epoch].machine] && !isRefused(m, leading[epoch].last))
#define mayStore(epoch) (epoch <= EPOCHS && stored[self] != leading[epoch].proposed \
    && (leads(self, epoch) || mayFollow(self, epoch)))

/* Following.onLeaderInfo and Leading.chooseEpoch: a machine leaves its role, and promises a later epoch. */
inline promise(m, epoch) {
    if
    :: leads(m, promised[m]) ->
        leading[promised[m]].proposed = 0;
        leading[promised[m]].machine = 0;
        leading[promised[m]].last = 0;
        leading[promised[m]].commit = 0;
        leading[promised[m]].change = 0
    :: else
    fi;
    admission[m] = 0;
    promised[m] = epoch
}

/* Learners.isAtQuorum: finds the members that count and have a record. The leader always counts its own copy. */
inline findMembersWith(record) {
    members = 0;
    for (i : 0 .. MACHINES - 1) {
        if
        :: has(stored[i], record) && (leads(i, ownEpoch) || (mayFollow(i, ownEpoch) && isVoter(i, ownEpoch))) ->
            members = members | only(memberOf[i])
        :: else
        fi
    }
}

/* ONLY_READS lets a run continue after a lost record, to show that the check of reads can fail too. */
inline checkCommitted(condition) {
    keepsCommitted = condition;
#ifndef ONLY_READS
    assert(keepsCommitted)
#endif
}

/* Leading.considerCommit: commits the records of the leader's own epoch that a quorum has, with all earlier ones. */
inline considerCommit() {
    do
    :: nextCommit = (isEstablished(ownEpoch) -> ownLeader.commit + 1 : newLeaderRecord(ownEpoch));
        findMembersWith(nextCommit);
        if
        :: ownLeader.commit < ownLeader.last && isMajority(members, leaderVoters(ownEpoch))
        :: else -> break
        fi;
        ownLeader.commit = nextCommit;
        prefix = committedBy(ownLeader);
        checkCommitted((containsAll(prefix, committed) || containsAll(committed, prefix)));
        committed = committed | prefix
    od;
    ownLeader.change = (ownLeader.change <= ownLeader.commit -> 0 : ownLeader.change)
}

/* LeaderLog.append. The new record begins with the membership of the previous one. */
inline append() {
    records++;
    ownLeader.last++;
    ownLeader.proposed = ownLeader.proposed | only(ownLeader.last);
    votersAfter[ownLeader.last] = votersAfter[ownLeader.last - 1];
    replacedAfter[ownLeader.last] = replacedAfter[ownLeader.last - 1]
}

/* Leading.chooseEpoch and Leading.beginSynchronization, once a quorum supports the candidate. */
inline beginEpoch() {
    newEpoch = 0;
    for (i : 0 .. MACHINES - 1) {
        newEpoch = (has(supporters, i) && promised[i] >= newEpoch -> promised[i] + 1 : newEpoch)
    }
#ifdef ONLY_READS
    newEpoch = newestEpoch + 1;
#endif
    /* Each epoch up to the newest one has had a leader. */
    hasOneLeader = newEpoch > newestEpoch;
    assert(hasOneLeader);
    checkCommitted(containsAll(stored[self], committed));
#if defined(REACH_ADDED_MEMBER_LEADS)
    reached(memberOf[self] >= VOTERS && !has(candidateVoters, 0));
#elif defined(REACH_UNCOMMITTED_LIST_ELECTS)
    reached(!isMajority(supportingMembers, FIRST_VOTERS) && committed < only(newLeaderRecord(1) + 1));
#endif
    if
    :: newEpoch <= EPOCHS ->
        newestEpoch = newEpoch;
        for (i : 0 .. MACHINES - 1) {
            if
            :: has(supporters, i) -> promise(i, newEpoch)
            :: else
            fi
        }
        ownLeader.machine = self;
        ownLeader.last = newLeaderRecord(newEpoch);
        ownLeader.proposed = stored[self] | only(ownLeader.last);
        votersAfter[ownLeader.last] = votersAfter[candidateLast];
        replacedAfter[ownLeader.last] = replacedAfter[candidateLast]
    :: else
    fi
}

/* Leading.considerSynchronization: a supporter's log is not more recent, and each member counts once. */
#define supports(m) (maySupport(m) && stored[m] <= stored[self] && !isRefused(m, candidateLast) \
    && !has(supportingMembers, memberOf[m]))

/* Moves "chosen" to the next machine that could support the candidate, or to MACHINES if none is left or needed. */
inline findSupporter() {
    do
    :: chosen < MACHINES && !supports(chosen) ->
#ifdef REACH_OLD_DISK_REFUSED
        reached(mayVote[MEMBERS] && isRefused(chosen, candidateLast) && !containsAll(stored[self], committed));
#endif
        chosen++
    :: else -> break
    od;
    chosen = (isMajority(supportingMembers, candidateVoters) -> MACHINES : chosen)
}

inline addSupporter(m) {
    supporters = supporters | only(m);
    supportingMembers = supportingMembers | only(memberOf[m])
}

/* Looking.reconsider and the discovery of Leading: the machine tries to lead with any quorum of supporters. */
inline tryToLead() {
    d_step {
        do
        :: stored[self] >= only(candidateLast + 1) -> candidateLast++
        :: else -> break
        od;
        if
        :: mayLead(self) && !knowsItIsReplaced(self) -> addSupporter(self); findSupporter()
        :: else -> chosen = MACHINES
        fi
    }
    do
    :: d_step { chosen < MACHINES -> addSupporter(chosen); findSupporter() }
    :: d_step { chosen < MACHINES -> chosen++; findSupporter() }
    :: d_step {
            chosen == MACHINES;
            if
            :: isMajority(supportingMembers, candidateVoters) -> beginEpoch()
            :: else
            fi;
            chosen = 0; supporters = 0; supportingMembers = 0; candidateLast = 0
        }
        break
    od
}

/* The disk gets one step closer to the log of the chosen epoch, so a synchronization may break off anywhere. */
inline store() {
    if
    :: ownEpoch < chosen -> promise(self, chosen)
    :: else
    fi;
    if
    :: containsAll(ownLeader.proposed, stored[self]) ->
        /* Following.onPropose and Following.acknowledge, or LeaderLog.written at the leader */
        stored[self] = stored[self] | firstOf(ownLeader.proposed & ~stored[self]);
        considerCommit()
    :: else ->
        /* Following.onTruncate */
#if defined(REACH_LIST_TRUNCATED)
        reached(has(stored[self] & ~ownLeader.proposed, 2) && votersAfter[2] != FIRST_VOTERS);
#elif defined(REACH_ADMISSION_TRUNCATED)
        reached(has(stored[self] & ~ownLeader.proposed, 2) && replacedAfter[2] != 0);
#endif
        stored[self] = stored[self] & ownLeader.proposed
    fi;
    chosen = 0
}

inline chooseMember() {
    if
    :: mayChangeVoteOf(0) -> chosen = chosen | only(0)
    :: mayChangeVoteOf(1) -> chosen = chosen | only(1)
    :: mayChangeVoteOf(2) -> chosen = chosen | only(2)
    :: mayChangeVoteOf(3) -> chosen = chosen | only(3)
    :: mayChangeVoteOf(4) -> chosen = chosen | only(4)
    fi
}

/* MemberChanges.request and MemberChanges.promote: one member loses or gains its vote. */
inline changeMembers() {
    chooseMember();
#ifdef NO_SINGLE_CHANGE
    chooseMember();
#endif
    d_step {
        append();
        changes++;
        votersAfter[ownLeader.last] = votersAfter[ownLeader.last] ^ chosen;
        ownLeader.change = ownLeader.last;
        considerCommit();
        chosen = 0
    }
}

/* MemberChanges.proposeAdmission and MembershipState.after: logs that this disk replaces the member's others. */
inline proposeAdmission() {
    append();
    for (i : 0 .. MACHINES - 1) {
        if
        :: memberOf[i] == memberOf[self] ->
#ifndef NO_DISTINCT_DISK_NUMBERS
            replacedAfter[ownLeader.last] = (replacedAfter[ownLeader.last] | only(i)) & ~only(self);
#endif
            /* ZabPeer.onConnectionUp: the leader has one Learner for each member, and forgets the previous one. */
            admission[i] = (promised[i] == ownEpoch -> 0 : admission[i])
        :: else
        fi
    }
    admission[self] = ownLeader.last
}

/* QuorumRounds.confirm and Learners.haveAnswered: the leader and its active voters confirm a read. */
inline read() {
    findMembersWith(newLeaderRecord(ownEpoch));
    if
    :: isMajority(members | only(memberOf[self]), leaderVoters(ownEpoch)) ->
#ifdef REACH_READ_AFTER_BOTH_CHANGES
        reached(ownEpoch > 1 && self >= MEMBERS && leaderVoters(ownEpoch) != FIRST_VOTERS);
#endif
        readIsCurrent = containsAll(committedBy(ownLeader), committed);
        assert(readIsCurrent)
    :: else
    fi
}

proctype Machine() {
    do
    :: atomic { newestEpoch > 0 || self == 0 -> tryToLead() }
    :: atomic {
            if
            :: mayStore(1) -> chosen = 1
            :: mayStore(2) -> chosen = 2
            :: mayStore(3) -> chosen = 3
            :: mayStore(4) -> chosen = 4
            fi;
            d_step { store() }
        }
    :: d_step { leads(self, ownEpoch) && isEstablished(ownEpoch) -> read() }
    :: atomic {
            leads(self, ownEpoch) && mayChange(ownEpoch) && records < RECORDS && changes < CHANGES -> changeMembers()
        }
    /* A new disk gets another ADMISSION record each time that it reconnects. */
    :: d_step { !mayVote[self] && takesProposals && has(stored[self], newLeaderRecord(ownEpoch)) -> proposeAdmission() }
    /* MemberChanges.admit, Following.onAdmit and Leading.onAdmitted */
    :: d_step {
            admission[self] != 0 && isEstablished(ownEpoch) && isAdmissionSafe(self);
            mayVote[self] = true;
            admission[self] = 0;
            considerCommit()
        }
    /* Leading.propose: a client's write */
    :: d_step { leads(self, ownEpoch) && takesProposals && writes < WRITES -> writes++; append() }
#ifdef NO_LATEST_CONTENT
    /* An operator restores a copy of the disk from the beginning of the cluster. */
    :: d_step { self == 1 -> promise(self, 0); stored[self] = only(0) }
#endif
    od
}

init {
    byte m, member;
    atomic {
        votersAfter[0] = FIRST_VOTERS;
        for (m : 0 .. MACHINES - 1) {
            if
            :: m < MEMBERS -> member = m
            /* By symmetry, the first new disk belongs to member 0 or 1, and the second one to member 0, 1 or 2. */
            :: else -> select (member : 0 .. m - MEMBERS + 1)
            fi;
            memberOf[m] = member;
            stored[m] = only(0);
            /* Recovery.createMeta: an empty disk has a vote only in a new cluster. */
#ifdef NO_NOTICE_OF_LOSS
            mayVote[m] = true;
#else
            mayVote[m] = m < MEMBERS;
#endif
            run Machine()
        }
    }
}
