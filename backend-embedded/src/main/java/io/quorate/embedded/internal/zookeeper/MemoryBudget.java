package io.quorate.embedded.internal.zookeeper;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The heap that all connections of the ZooKeeper port share: their buffers, requests, replies, events, watches and
 * identities.
 *
 * <p>A connection pauses while more than its {@linkplain #allowance allowance} waits. If that is not enough, the port
 * closes the worst consumers. Bytes in transit weigh more the longer they have waited, so a client that reads a large
 * node promptly outlasts clients that have stalled with less. Thread-safe, but only the ensemble's loop may call
 * {@link #enforce}, which closes connections.
 */
final class MemoryBudget {

    private static final int ALLOWANCE_BYTES = 1 << 20;
    private static final int SCARCE_ALLOWANCE_BYTES = 16 << 10;

    /** A connection's bytes in transit weigh once more for each such period since it last had none. */
    private static final double AGING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A busy connection may always have bytes in transit, so their age is capped. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long limit;
    private final LongSupplier nanos;
    private final LimitLog log;
    private final AtomicLong used = new AtomicLong();
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();

    MemoryBudget(long limit, LongSupplier nanos, LimitLog log) {
        this.limit = limit;
        this.nanos = nanos;
        this.log = log;
    }

    long limit() {
        return limit;
    }

    long used() {
        return used.get();
    }

    boolean isExceeded() {
        return used.get() > limit;
    }

    /** Returns how many bytes may wait in each direction before a connection pauses. */
    int allowance() {
        return used.get() < limit / 2 ? ALLOWANCE_BYTES : SCARCE_ALLOWANCE_BYTES;
    }

    /** Returns the size of the largest reply. */
    int maxReplyBytes() {
        return (int) (limit / 4);
    }

    /**
     * Opens the account of a connection.
     *
     * @param evict ends the connection and drops its data; runs on the loop
     */
    Account open(String address, Runnable evict) {
        Account account = new Account(address, evict);
        accounts.add(account);
        return account;
    }

    /**
     * Closes connections if the budget is exceeded. It frees an eighth, so that the next byte does not exceed it again.
     * Only the loop calls this.
     */
    void enforce() {
        if (!isExceeded()) {
            return;
        }
        long now = nanos.getAsLong();
        for (Account worst :
                ConsumerRanking.first(accounts, account -> account.address, account -> account.weight(now))) {
            if (used.get() <= limit - limit / 8) {
                return;
            }
            String advice = "this one took " + worst.describe() + ". Look for a client that does not read or has"
                    + " too many connections or watches, or give the process a larger heap (-Xmx)";
            worst.close();
            worst.evict.run();
            log.closed(worst.address, new LimitLog.Reached(limit, "bytes of memory for all connections", advice));
        }
    }

    /** The part of one connection. Changes after it was closed have no effect. */
    final class Account {
        private final String address;
        private final Runnable evict;
        private long held;
        private long inTransit;
        private long inTransitSince;
        private boolean closed;

        private Account(String address, Runnable evict) {
            this.address = address;
            this.evict = evict;
        }

        /** Adds bytes that stay: fixed buffers, watches and identities. A negative number releases them. */
        synchronized void hold(long bytes) {
            if (!closed) {
                held += bytes;
                used.addAndGet(bytes);
            }
        }

        /** Adds bytes of requests, replies and events. A negative number releases them. */
        synchronized void transit(long bytes) {
            if (!closed && bytes != 0) {
                if (inTransit == 0) {
                    inTransitSince = nanos.getAsLong();
                }
                inTransit += bytes;
                used.addAndGet(bytes);
            }
        }

        private synchronized double weight(long now) {
            return held + inTransit * (1 + Math.min(MAX_AGE_NANOS, Math.max(0, now - inTransitSince)) / AGING_NANOS);
        }

        private synchronized String describe() {
            return inTransit + " for requests, replies and events, and " + held + " for watches and buffers";
        }

        /** Releases everything. Idempotent. */
        synchronized void close() {
            if (!closed) {
                closed = true;
                used.addAndGet(-held - inTransit);
                accounts.remove(this);
            }
        }
    }
}
