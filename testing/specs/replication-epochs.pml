/*
 * How a member of the embedded quorum becomes the leader of an epoch: the discovery phase of the package
 * io.quorate.embedded.internal.zab, and step 1 of the argument in its package-info.java. replication.pml continues
 * where this model ends.
 *
 * Properties
 *   isOnlyLeader   At most one leader begins to synchronize in each epoch, and it does so only once.
 *   epochsRise     Candidates gain their quorums in the order of their epochs. replication.pml relies on this.
 *                  It is checked with -DCHECK_ORDER.
 *
 * Bounds
 *   There are three members and EPOCHS epochs. The number of crashes and broken connections has no limit.
 *
 * Assumptions
 *   A disk keeps a promise once it has reported it as durable. A connection delivers messages in order, or closes.
 *
 * Abstractions, and why they lose no behaviour
 *   - There is no election and no clock. Any member may become a candidate or end its role at any time.
 *   - A candidate chooses any epoch after its own promise. That includes each epoch that FOLLOWERINFO can lead to.
 *   - There are no logs. Comparing them only makes a candidate count fewer members.
 *   - LEADERINFO arrives at once, because a follower does nothing while it waits for that message. The follower's
 *     write and its ACKEPOCH may take any time, and the ACKEPOCH may arrive after its sender has crashed.
 *   - The code only compares incarnations for equality. So a promise only notes whether its leader has restarted since.
 *
 * Left out
 *   Lost disks and changes of the member list have their own model. A message from a closed connection, or a storage
 *   completion for an earlier role, never arrives here: ZabPeer.handle drops both.
 */

#ifndef EPOCHS
#define EPOCHS 3
#endif
#define MEMBERS 3
#define me _pid

mtype = { LOOKING, CANDIDATE, LEADING, FOLLOWING };

/* EpochPromise */
typedef Promise {
    byte epoch;
    byte leader;
    bool isSameIncarnation
}

mtype role[MEMBERS] = LOOKING;
Promise onDisk[MEMBERS];
Promise unsynced[MEMBERS];  /* the promise that the storage is writing; its epoch is 0 if there is none */
byte chosenEpoch[MEMBERS];  /* Leading.chosenEpoch */
bool isSupported[MEMBERS];  /* an ACKEPOCH that counts is on its way to this candidate */
bool isConnected[MEMBERS];  /* this follower's candidate has not closed their connection */

/* Only the properties read these variables. */
bool hadLeader[EPOCHS + 1];
byte lastSupportedEpoch;
bool isOnlyLeader = true, epochsRise = true, neverReached = true;

hidden byte other;

#define reach(condition) neverReached = !(condition); assert(neverReached)

/* The rules. Each switch removes one. */

#ifdef NO_LATER_EPOCH
#define mayChoose(candidateEpoch) (candidateEpoch >= onDisk[me].epoch)
#else
#define mayChoose(candidateEpoch) (candidateEpoch > onDisk[me].epoch)
#endif

/* Leading.promised */
#ifdef NO_DURABLE_OFFER
#define offersEpoch(member) (chosenEpoch[member] > 0)
#else
#define offersEpoch(member) (chosenEpoch[member] > 0 && unsynced[member].epoch == 0)
#endif

/* EpochPromise.wasMadeTo */
#if defined(NO_SINGLE_PROMISE)
#define wasMadeTo(member) true
#elif defined(NO_INCARNATION)
#define wasMadeTo(member) (onDisk[me].leader == member)
#else
#define wasMadeTo(member) (onDisk[me].leader == member && onDisk[me].isSameIncarnation)
#endif

/* Quorum.isReachedBy: the candidate and one follower are two of three. */
#ifdef NO_MAJORITY
#define hasQuorum true
#else
#define hasQuorum isSupported[me]
#endif

/* The steps. */

inline setPromise(promise, newEpoch, newLeader, stillRuns) {
    promise.epoch = newEpoch;
    promise.leader = newLeader;
    promise.isSameIncarnation = stillRuns
}

/* Leading.chooseEpoch */
inline chooseEpoch(newEpoch) {
    role[me] == LOOKING && newEpoch <= EPOCHS && mayChoose(newEpoch) ->
    role[me] = CANDIDATE;
    chosenEpoch[me] = newEpoch;
    setPromise(unsynced[me], newEpoch, me, true)
}

/* Following.acknowledgeEpoch. The follower has no further step in this model until it looks for a leader again. */
inline acknowledgeEpoch(candidate, counts) {
    if
    :: counts && role[candidate] == CANDIDATE && !isSupported[candidate] ->
#ifdef CHECK_ORDER
        epochsRise = chosenEpoch[candidate] > lastSupportedEpoch;
        assert(epochsRise);
        lastSupportedEpoch = chosenEpoch[candidate];
#endif
        isSupported[candidate] = true
    :: else
    fi
}

/* Leading.offerEpoch and Following.onLeaderInfo */
inline onLeaderInfo(sender) {
    role[me] == LOOKING && offersEpoch(sender) ->
    if
    :: chosenEpoch[sender] > onDisk[me].epoch ->
#ifdef NO_DURABLE_PROMISE
        acknowledgeEpoch(sender, true);
#endif
        role[me] = FOLLOWING;
        isConnected[me] = true;
        setPromise(unsynced[me], chosenEpoch[sender], sender, true)
    :: chosenEpoch[sender] == onDisk[me].epoch ->
#ifdef REACH_TWO_OFFERS_OF_ONE_EPOCH
        reach(onDisk[me].leader != sender && chosenEpoch[onDisk[me].leader] == chosenEpoch[sender]);
#endif
        acknowledgeEpoch(sender, wasMadeTo(sender))
    :: else ->
#ifdef NO_REFUSAL_OF_OLDER_EPOCH
        acknowledgeEpoch(sender, true);
#endif
        skip
    fi
}

/* The fsync, and then Leading.onPromisePersisted or Following.onPromisePersisted */
inline onPromisePersisted() {
    unsynced[me].epoch > 0 ->
    setPromise(onDisk[me], unsynced[me].epoch, unsynced[me].leader, unsynced[me].isSameIncarnation);
    setPromise(unsynced[me], 0, 0, false);
    acknowledgeEpoch(onDisk[me].leader, isConnected[me]);
    isConnected[me] = false;
    role[me] = (role[me] == FOLLOWING -> LOOKING : role[me])
}

/* Leading.onAckEpoch, considerSynchronization and beginSynchronization */
inline beginSynchronization() {
    role[me] == CANDIDATE && offersEpoch(me) && hasQuorum ->
    role[me] = LEADING;
    isSupported[me] = false;
    isOnlyLeader = !hadLeader[chosenEpoch[me]];
    assert(isOnlyLeader);
    hadLeader[chosenEpoch[me]] = true
}

/* ZabPeer.startElection and Leading.leave */
inline startElection() {
    for (other : 0 .. MEMBERS - 1) {
        isConnected[other] = isConnected[other] && unsynced[other].leader != me
    }
    role[me] = LOOKING;
    chosenEpoch[me] = 0;
    isSupported[me] = false;
    isConnected[me] = false
}

/* The member loses its unsynced promise, and restarts with a new incarnation. */
inline crash() {
    setPromise(unsynced[me], 0, 0, false);
    for (other : 0 .. MEMBERS - 1) {
        onDisk[other].isSameIncarnation = onDisk[other].isSameIncarnation && onDisk[other].leader != me;
        unsynced[other].isSameIncarnation = unsynced[other].isSameIncarnation && unsynced[other].leader != me
    }
    startElection()
}

#if EPOCHS > 4
#error "Add a chooseEpoch step for each further epoch."
#endif

active [MEMBERS] proctype Member() {
    do
    :: d_step { chooseEpoch(1) }
    :: d_step { chooseEpoch(2) }
    :: d_step { chooseEpoch(3) }
    :: d_step { chooseEpoch(4) }
    :: d_step { onLeaderInfo((me + 1) % MEMBERS) }
    :: d_step { onLeaderInfo((me + 2) % MEMBERS) }
    :: d_step { onPromisePersisted() }
    :: d_step { beginSynchronization() }
    :: d_step { isConnected[me] -> isConnected[me] = false } /* The connection breaks. */
    :: d_step { unsynced[me].epoch == 0 -> startElection() } /* Looking.enter waits until the storage has settled. */
    :: d_step { crash() }
    od
}
