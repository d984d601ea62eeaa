package io.quorate.embedded.internal.transport.tcp;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of new connections. There is a token bucket for each recent address, and one for all unknown
 * addresses together, so that an attacker gains nothing from many addresses. For IPv6, only the first half of the
 * address counts, because one customer usually owns the rest. Addresses of members have larger buckets of their own.
 * Confined to one thread, except for {@link #trust}.
 */
final class ConnectionRate {

    private static final int MAX_ADDRESSES = 1024;
    private static final int MAX_TRUSTED = 64;
    private static final int IPV6_SITE_BYTES = 8;

    /** A rate: {@code burst} connections at once, and {@code perSecond} in the long run. */
    record Limit(int burst, int perSecond) {}

    private static final class Bucket {
        private final Limit limit;
        private double tokens;
        private long at;

        Bucket(Limit limit, long now) {
            this.limit = limit;
            this.tokens = limit.burst();
            this.at = now;
        }

        boolean take(long now) {
            double gained = (now - at) * (limit.perSecond() / (double) TimeUnit.SECONDS.toNanos(1));
            tokens = Math.min(limit.burst(), tokens + gained);
            at = now;
            if (tokens < 1) {
                return false;
            }
            tokens--;
            return true;
        }
    }

    private final Limit stranger;
    private final Limit member;
    private final Bucket strangers;
    private final Map<ByteBuffer, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<InetAddress, Bucket> members = new ConcurrentHashMap<>();
    private final long began;

    /**
     * Creates the limits for each unknown address, for all unknown addresses together, and for each address of a
     * member.
     */
    ConnectionRate(Limit stranger, Limit strangers, Limit member, long now) {
        this.stranger = stranger;
        this.member = member;
        this.strangers = new Bucket(strangers, now);
        this.began = now;
    }

    /** Marks an address as a member's. At the limit it evicts another, which its next lookup adds again. */
    void trust(InetAddress address) {
        if (!members.containsKey(address) && members.size() >= MAX_TRUSTED) {
            members.remove(members.keySet().iterator().next());
        }
        members.putIfAbsent(address, new Bucket(member, began));
    }

    boolean allows(InetAddress address, long now) {
        Bucket trusted = members.get(address);
        if (trusted != null) {
            return trusted.take(now);
        }
        Bucket bucket = buckets.computeIfAbsent(site(address), each -> new Bucket(stranger, now));
        if (buckets.size() > MAX_ADDRESSES) {
            // Forget the address that was used least recently.
            buckets.remove(buckets.keySet().iterator().next());
        }
        return bucket.take(now) && strangers.take(now);
    }

    /** Returns the common prefix of all addresses of one customer. */
    private static ByteBuffer site(InetAddress address) {
        byte[] bytes = address.getAddress();
        return ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, IPV6_SITE_BYTES));
    }
}
