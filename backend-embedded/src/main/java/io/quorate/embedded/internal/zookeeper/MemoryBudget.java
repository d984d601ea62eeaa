package io.quorate.embedded.internal.zookeeper;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the total heap memory that the client connections of the ZooKeeper port use.
 *
 * <p>Each connection records its usage in an {@link Account}. Requests, replies and events count as bytes <em>in
 * transit</em>. Fixed buffers, watches and authenticated identities count as <em>held</em> bytes.
 *
 * <p>The limit is applied in two steps. First, a connection pauses while it has more bytes queued than
 * {@link #allowance} permits. Second, if the total still exceeds the limit, {@link #enforce} closes connections. It
 * ranks them by their <em>weight</em>: their usage, in which bytes in transit count more the longer they have waited.
 * So a stalled client is closed before a client that uses more memory for a moment to read a large node.
 *
 * <p>{@link ConsumerRanking} compares the total weights of client addresses before those of single connections.
 *
 * <p>Thread-safe, except that only the ensemble's loop may call {@link #enforce}.
 */
final class MemoryBudget {

    private static final int ALLOWANCE_BYTES = 1 << 20;
    private static final int SCARCE_ALLOWANCE_BYTES = 16 << 10;

    /**
     * Bytes in transit count twice at this age, three times at twice this age, and so on. Their age is the time since
     * the connection last had no bytes in transit.
     */
    private static final double AGING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Caps the age, because a healthy but busy connection may always have bytes in transit. */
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

    /**
     * Returns how many bytes a connection may queue in each direction before it pauses. The number drops once half of
     * the budget is used.
     */
    int allowance() {
        return used.get() < limit / 2 ? ALLOWANCE_BYTES : SCARCE_ALLOWANCE_BYTES;
    }

    /** Returns the maximum size of a single reply, in bytes. */
    int maxReplyBytes() {
        return (int) (limit / 4);
    }

    /**
     * Opens the account of a connection.
     *
     * @param evict closes the connection and drops its data; {@link #enforce} calls it on the ensemble's loop
     */
    Account open(String address, Runnable evict) {
        Account account = new Account(address, evict);
        accounts.add(account);
        return account;
    }

    /**
     * If the budget is exceeded, closes connections until an eighth of it is free. This margin keeps the next request
     * from exceeding it again. Only the ensemble's loop may call this method.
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

    /** The memory usage of one connection. A closed account ignores all changes. */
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

        /** Adds the bytes of fixed buffers, watches and identities. A negative number releases them. */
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

        /** Returns all bytes of this account to the budget. Idempotent. */
        synchronized void close() {
            if (!closed) {
                closed = true;
                used.addAndGet(-held - inTransit);
                accounts.remove(this);
            }
        }
    }
}
