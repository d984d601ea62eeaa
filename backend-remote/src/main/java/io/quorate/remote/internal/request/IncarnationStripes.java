package io.quorate.remote.internal.request;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.zookeeper.Op;
import org.jspecify.annotations.Nullable;

/**
 * Makes ZooKeeper's version checks as exact as revisions.
 *
 * <p>A transaction can compare a node's version. But the version starts again when the node is deleted and created, so
 * that a check could accept the new node. The adapter therefore counts creations. Keys are spread over {@value #COUNT}
 * stripes, each a node, and every transaction that creates an entry also writes the stripe of its key. If a stripe
 * still has the version that was read before a key was observed, no key of the stripe has been created since. A key
 * that exists is then the observed one. Names of tickets are never used again and need no stripe. Other programs do not
 * write the stripes; see {@code ExpectedRevisions}.
 *
 * <p>Observations are kept for a limited number of keys. The least recently used are dropped first. Confined to the
 * event loop.
 */
public final class IncarnationStripes {

    /** The number of stripes. */
    public static final int COUNT = 64;

    private static final int REMEMBERED = 10_000;

    private static final byte[] NO_DATA = new byte[0];

    /** A version that no node has, for checks that must fail. */
    public static final int NO_VERSION = Integer.MIN_VALUE;

    private static final int UNKNOWN = -1;

    /**
     * A revision of a key, and the versions by which ZooKeeper recognizes it.
     *
     * @param revision the modification zxid
     * @param version the version of the node at that revision
     * @param stripeVersion the version of the stripe at that time or before
     */
    public record Observation(long revision, int version, int stripeVersion) {}

    private final Layout layout;
    private final int[] versions = new int[COUNT];
    private final Map<String, Observation> observations = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Observation> eldest) {
            return size() > REMEMBERED;
        }
    };

    public IncarnationStripes(Layout layout) {
        this.layout = layout;
        Arrays.fill(versions, UNKNOWN);
    }

    public static int stripeOf(String path) {
        // The top 6 bits select one of 64 stripes. All clients of a namespace must use the same function.
        int hash = path.hashCode() * 0x9E3779B9;
        return hash >>> 26;
    }

    public String node(int stripe) {
        return layout.stripe(stripe);
    }

    /** Returns the operation that counts a creation. */
    public Op bump(int stripe) {
        return Op.setData(layout.stripe(stripe), NO_DATA, -1);
    }

    /** Records the version of a stripe. */
    public void stripeRead(int stripe, int version) {
        versions[stripe] = version;
    }

    /** Drops the observations of a stripe that did not have the expected version. */
    public void forget(int stripe) {
        versions[stripe] = UNKNOWN;
        observations.keySet().removeIf(path -> stripeOf(path) == stripe);
    }

    /**
     * Drops all observations: the ensemble may have been restored from a backup, where the same version belongs to
     * another value.
     */
    public void forgetAll() {
        Arrays.fill(versions, UNKNOWN);
        observations.clear();
    }

    /** Records the state of a key. It must be at least as new as the last reading of its stripe. */
    public void observed(String path, long revision, int version) {
        int stripeVersion = versions[stripeOf(path)];
        if (stripeVersion == UNKNOWN) {
            return;
        }
        Observation known = observations.get(path);
        if (known == null || known.revision() <= revision) {
            observations.put(path, new Observation(revision, version, stripeVersion));
        }
    }

    /** Returns the versions that belong to a revision of a key, or null if they are not known. */
    public @Nullable Observation observation(String path, long revision) {
        Observation known = observations.get(path);
        return known != null && known.revision() == revision ? known : null;
    }
}
