/*
 * The fence of a transaction that uses the database's advisory locks. A commit takes the advisory lock, and only then
 * asks the backend whether its ticket still exists. A new holder passes through that lock before it reads. So an
 * earlier holder's commit either ends before that read, or is refused.
 *
 * Properties
 *   isFenced: no commit lands after a later holder has read. A read from a snapshot counts from the snapshot's moment.
 *   isUnblocked: a frozen holder cannot block another one for ever. Each run is finite, so the model checks that all
 *     holders that are not frozen have finished when no step is left.
 *
 * Bounds
 *   One lock is granted to HOLDERS holders in turn, and each runs TRANSACTIONS transactions. A holder may pause before
 *   each step, for any time or for ever.
 *
 * Variants
 *   POSTGRES: commits share the advisory lock, and the end of the transaction frees it.
 *   MYSQL, also for MariaDB: the advisory lock is exclusive, and a statement after the commit frees it.
 *   SNAPSHOT_PASS, with POSTGRES: the transaction runs above READ COMMITTED, and has begun before the pass. The
 *     statement of the pass takes the snapshot, and then tries the locks. If one is taken, the transaction is refused.
 *
 * Assumptions
 *   - All holders use the fence on one database server, and read inside a transaction.
 *   - The read of the ticket sees each eviction that precedes it.
 *   - With SNAPSHOT_PASS, no commit ends between the snapshot and the tries. PostgreSQL does not ensure this, and
 *     SNAPSHOT_WINDOW shows the stale read that follows.
 *
 * Abstractions
 *   - The backend may remove a ticket at any moment, which stands for an eviction, an expiry or a release. The holder
 *     is never notified, so the client's own check is absent. That is the worst case.
 *   - Any commit may have more than 32 names. It then takes the namespace's wide key instead of the name's key.
 *   - The idle timeout may end a connection at any moment while it is set.
 *   - A wait for an advisory lock has no limit. A limit only refuses a transaction, and would hide a blocked holder.
 *
 * Left out
 *   The order of several names' keys, colliding keys, the server's queue of waiters, leases with several holders at
 *   once, nested transactions, a snapshot that precedes the pass's statement, connection pools, and failovers of the
 *   database.
 */

#ifndef HOLDERS
#define HOLDERS 3
#endif
#ifndef TRANSACTIONS
#define TRANSACTIONS 2
#endif
#if defined(POSTGRES) == defined(MYSQL)
#error "define either POSTGRES or MYSQL"
#endif

/* Holders are numbered in the order of their grants. A set of holders has one bit for each. */
#define EVERY_HOLDER ((1 << HOLDERS) - 1)
#define ME (1 << _pid)
#define LATER_HOLDERS (EVERY_HOLDER & ~(2 * ME - 1))
#define isIn(set) ((set & ME) != 0)
#define isRunning (!isIn(frozen))

/* The backend */
byte grants, ticketOwner;

/* The database: the owners of each advisory lock, and the state of the holders' connections */
#define NAME_KEY 0
#define WIDE_KEY 1
byte owners[2];
byte withIdleTimeout, disconnected, withSnapshot, withStaleSnapshot;

byte frozen, finished, readers;

bool isFenced = true, isUnblocked = true, neverReached = true;

#define isFree(key) (owners[key] == 0)
#ifdef NO_WIDE_PASS
#define isWideKeyFree true
#else
#define isWideKeyFree isFree(WIDE_KEY)
#endif
#ifdef NO_NAME_PASS
#define isNameKeyFree true
#else
#define isNameKeyFree isFree(NAME_KEY)
#endif

inline freeLocks(holders) {
    owners[NAME_KEY] = owners[NAME_KEY] & ~holders;
    owners[WIDE_KEY] = owners[WIDE_KEY] & ~holders;
    withIdleTimeout = withIdleTimeout & ~holders
}

/* AdvisoryLocks.pass. One statement takes a key exclusively and frees it, so a pause of the client holds no key. */
inline waitForKeys() {
#ifdef SPLIT_PASS
    d_step { isRunning && isNameKeyFree -> owners[NAME_KEY] = ME };
    d_step { isRunning -> freeLocks(ME) };
#else
    isRunning && isNameKeyFree;
#endif
    d_step { isRunning && isWideKeyFree -> hasPassed = true }
}

/* AdvisoryLocks.pass, if its statement takes the transaction's snapshot. */
inline tryKeys() {
#if defined(SNAPSHOT_WINDOW) || defined(NO_REFUSAL)
    d_step { isRunning -> withSnapshot = withSnapshot | ME };
#endif
#ifdef NO_REFUSAL
    waitForKeys()
#else
    d_step { isRunning -> withSnapshot = withSnapshot | ME; hasPassed = isNameKeyFree && isWideKeyFree };
    if :: !hasPassed -> goto rollBack :: else fi
#endif
}

/* AdvisoryFence.pass, once for each lease */
inline pass() {
    if
    :: hasPassed
    :: else ->
#ifdef SNAPSHOT_PASS
        tryKeys()
#else
        waitForKeys()
#endif
    fi
}

/* The application's query */
inline read() {
    d_step {
        isRunning ->
        readers = readers | ME;
        isFenced = !isIn(withStaleSnapshot);
        assert(isFenced) }
}

#ifdef POSTGRES
#define canLock(key) true
#else
#define canLock(key) isFree(key)
#endif

/* AdvisoryLocks.lock, from AdvisoryFence.protect. The same statement sets the idle timeout. */
inline lock() {
    if :: key = NAME_KEY :: key = WIDE_KEY fi;
    d_step {
        isRunning && canLock(key) ->
#ifdef REACH_SHARED_LOCK
        neverReached = isFree(key);
        assert(neverReached);
#endif
#if !defined(NO_IDLE_TIMEOUT) && !defined(TIMEOUT_AFTER_LOCK)
        withIdleTimeout = withIdleTimeout | ME;
#endif
        owners[key] = owners[key] | ME;
        key = NAME_KEY };
#ifdef TIMEOUT_AFTER_LOCK
    d_step { isRunning -> withIdleTimeout = withIdleTimeout | ME }
#endif
}

/* AdvisoryFence.askBackend, from AdvisoryFence.protect */
inline askBackend() {
    if
    :: isRunning && isIn(ticketOwner)
    :: isRunning && !isIn(ticketOwner) -> goto rollBack
    fi
}

/* The transaction manager's COMMIT, which fails if the server has ended the connection. */
inline commit() {
    d_step {
        isRunning ->
        if
        :: isIn(disconnected)
        :: else ->
            isFenced = ((readers & LATER_HOLDERS) == 0);
            assert(isFenced);
#ifdef REACH_COMMIT_AFTER_GRANT
            neverReached = (grants == _pid + 1);
            assert(neverReached);
#endif
            withStaleSnapshot = withStaleSnapshot | (withSnapshot & LATER_HOLDERS)
        fi }
}

/* AdvisoryLocks.unlock on MySQL. PostgreSQL frees the lock by itself, just after the commit has become visible. */
inline unlock() {
#ifdef TIMEOUT_RESET_BEFORE_UNLOCK
    atomic { isRunning -> withIdleTimeout = withIdleTimeout & ~ME };
#endif
    atomic {
#ifdef MYSQL
        isRunning ->
#endif
        freeLocks(ME) }
}

active [HOLDERS] proctype Holder() {
    byte transactions, key;
    bool hasPassed;

    d_step { grants == _pid && ticketOwner == 0 -> grants++; ticketOwner = ME };
    do
    :: transactions < TRANSACTIONS ->
#if defined(NO_PASS)
        read();
#elif defined(PASS_AFTER_READ)
        read(); pass();
#else
        pass(); read();
#endif
#if defined(NO_COMMIT_LOCK)
        askBackend();
#elif defined(NO_TICKET_READ)
        lock();
#elif defined(TICKET_READ_BEFORE_LOCK)
        askBackend(); lock();
#else
        lock(); askBackend();
#endif
#ifdef UNLOCK_BEFORE_COMMIT
        unlock();
#endif
        commit();
        goto cleanUp;
rollBack:
        isRunning;
cleanUp:
        unlock();
        d_step { /* The next transaction gets a working connection. */
            disconnected = disconnected & ~ME;
            withSnapshot = withSnapshot & ~ME;
            withStaleSnapshot = withStaleSnapshot & ~ME;
            transactions++ }
    :: else -> break
    od;
    atomic { finished = finished | ME; hasPassed = false }
}

active proctype Backend() {
    do
    :: d_step { ticketOwner != 0 -> ticketOwner = 0 }
    od
}

/* The idle timeout ends a connection, which rolls back its transaction and frees its advisory lock. */
inline endIfIdle(holder) {
    d_step { (withIdleTimeout & holder) != 0 -> disconnected = disconnected | holder; freeLocks(holder) }
}

#if HOLDERS > 3
#error "Database and Freezer list three holders"
#endif

active proctype Database() {
    do
    :: endIfIdle(1)
    :: endIfIdle(2)
    :: endIfIdle(4)
    od
}

/* A pause needs no step, because any process may run next. This process stops holders for ever. */
active proctype Freezer() {
    do
    :: d_step { (frozen & 1) == 0 -> frozen = frozen | 1 }
    :: d_step { (frozen & 2) == 0 -> frozen = frozen | 2 }
    :: d_step { (frozen & 4) == 0 -> frozen = frozen | 4 }
    :: break
    od;
    timeout;
    isUnblocked = (((finished | frozen) & EVERY_HOLDER) == EVERY_HOLDER);
    assert(isUnblocked)
}
