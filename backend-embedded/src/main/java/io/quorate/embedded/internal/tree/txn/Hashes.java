package io.quorate.embedded.internal.tree.txn;

/** The hash functions from which the members compute the digest of their state. They are part of the stored formats. */
public final class Hashes {

    private static final long K0 = 0x9E3779B97F4A7C15L;
    static final long K1 = 0xD6E8FEB86659FD93L;

    private Hashes() {}

    /** Mixes the bits of a value with the finalizer of SplitMix64. */
    public static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** Hashes a string, four characters at a time. */
    public static long text(long seed, String text) {
        long hash = seed * K0 + text.length();
        int i = 0;
        for (; i <= text.length() - 4; i += 4) {
            long four = text.charAt(i)
                    | ((long) text.charAt(i + 1) << 16)
                    | ((long) text.charAt(i + 2) << 32)
                    | ((long) text.charAt(i + 3) << 48);
            hash = (hash ^ four) * K1;
            hash ^= hash >>> 29;
        }
        for (; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * K1;
            hash ^= hash >>> 29;
        }
        return mix(hash);
    }
}
