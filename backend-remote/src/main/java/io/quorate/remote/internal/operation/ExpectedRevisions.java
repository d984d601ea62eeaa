package io.quorate.remote.internal.operation;

import io.quorate.QuorateException;
import io.quorate.remote.internal.request.IncarnationStripes;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Translates the revisions that one commit expects into versions that ZooKeeper can check. A revision is a node's
 * {@code mzxid}. An <i>observation</i>, cached in {@code context.stripes()}, has the versions of a key and of its
 * stripe at one revision. A version starts again when a node is created again, so the commit also checks each key's
 * stripe, a shared node that counts creations. For each attempt, call {@link #begin}, {@link #require}, {@link #known}
 * and {@link #addChecks} in order, on the event loop.
 *
 * <p>Unknown revisions are looked up together with the stripes of their keys, in one atomic read. If a key has a later
 * revision, the expectation can never be met again. The commit is then sent with a check that fails, so that the server
 * names the first failed check. If the key has an earlier revision or does not exist, the server may lag behind, so the
 * look-up is repeated behind a barrier: a write that a quorum must confirm first.
 *
 * <p>The stripes count only creations by adapters with the same namespace. The commit therefore also writes the
 * expected revisions to slot 0, the session's own node. An embedded ensemble, whose clients know no stripes, compares
 * them with the nodes. A ZooKeeper server only stores them. On either server, the write fails after a recursive
 * deletion of the adapter's nodes, which lets the stripes count from the start.
 */
final class ExpectedRevisions {

    /** A revision that a key must have. */
    private record Expectation(String path, long revision) {}

    private final SessionContext context;
    private final List<Expectation> required = new ArrayList<>();
    /** The expectations that can never be met. They outlast an attempt, and get a version that no node has. */
    private final Set<Expectation> unsatisfiable = new HashSet<>();

    private Renewal.@Nullable Barrier barrier;
    /** Whether the next look-up must follow a barrier. Its results are then <i>fresh</i>: the server cannot lag. */
    private boolean behindBarrier;

    ExpectedRevisions(SessionContext context) {
        this.context = context;
    }

    void begin() {
        required.clear();
    }

    /** Adds an expectation. Call this in the order of the guards and operations. */
    void require(String path, long revision) {
        required.add(new Expectation(path, revision));
    }

    /**
     * Returns whether every expectation can be checked. If not, looks up the unknown revisions and sends the commit
     * again.
     */
    boolean known(SlottedWrite commit) {
        boolean known = true;
        Map<Integer, Integer> stripeVersions = new TreeMap<>();
        for (Expectation expectation : required) {
            known &= unsatisfiable.contains(expectation) || agree(expectation, stripeVersions);
        }
        if (!known) {
            lookUp(commit);
        }
        return known;
    }

    /**
     * Returns whether the key was observed at its revision, and at the same version of its stripe as the other keys.
     * Adds that version to the map if the stripe is not in it yet.
     */
    private boolean agree(Expectation expectation, Map<Integer, Integer> stripeVersions) {
        IncarnationStripes.Observation seen = context.stripes().observation(expectation.path(), expectation.revision());
        if (seen == null) {
            return false;
        }
        Integer other =
                stripeVersions.putIfAbsent(IncarnationStripes.stripeOf(expectation.path()), seen.stripeVersion());
        return other == null || other == seen.stripeVersion();
    }

    private void lookUp(SlottedWrite commit) {
        // Look up all keys again, so that their observations belong to the same versions of the stripes. The order
        // keeps the keys of a stripe together if the look-up has to be split.
        List<Expectation> wanted = required.stream()
                .sorted(Comparator.comparingInt(expectation -> IncarnationStripes.stripeOf(expectation.path())))
                .toList();
        lookUp(commit, wanted, commit::send);
    }

    /** Reads keys together with their stripes. If the reply is too large, reads one half after the other. */
    private void lookUp(SlottedWrite commit, List<Expectation> wanted, Runnable then) {
        Set<Integer> stripes = new LinkedHashSet<>();
        wanted.forEach(expectation -> stripes.add(IncarnationStripes.stripeOf(expectation.path())));
        List<Op> reads = new ArrayList<>();
        stripes.forEach(stripe -> reads.add(Op.getData(context.stripes().node(stripe))));
        wanted.forEach(expectation -> reads.add(Op.getData(expectation.path())));
        barrier = behindBarrier ? context.renewal().barrier(context.renewal().mark()) : null;
        Renewal.Barrier before = barrier;
        context.requests().multi(commit, reads, (code, results) -> {
            if (Replies.isTooLarge(code) && wanted.size() > 1) {
                int half = wanted.size() / 2;
                lookUp(
                        commit,
                        wanted.subList(0, half),
                        () -> lookUp(commit, wanted.subList(half, wanted.size()), then));
            } else if (results.isEmpty()) {
                commit.failNow(Replies.failure(code, "looking up a revision"));
            } else if (absorb(commit, new ArrayList<>(stripes), wanted, results, before)) {
                then.run();
            }
        });
    }

    private boolean absorb(
            SlottedWrite commit,
            List<Integer> stripes,
            List<Expectation> wanted,
            List<OpResult> results,
            Renewal.@Nullable Barrier before) {
        QuorateException refusal = before == null ? null : before.failure();
        if (refusal != null) {
            commit.failNow(refusal);
            return false;
        }
        for (int i = 0; i < stripes.size(); i++) {
            if (!(results.get(i) instanceof OpResult.GetDataResult stripe)) {
                commit.restoreLayout();
                return false;
            }
            context.stripes().stripeRead(stripes.get(i), stripe.getStat().getVersion());
        }
        boolean fresh = before != null && before.isAcknowledged();
        for (int i = 0; i < wanted.size(); i++) {
            evaluate(wanted.get(i), results.get(stripes.size() + i), fresh);
        }
        return true;
    }

    private void evaluate(Expectation expectation, OpResult read, boolean fresh) {
        if (read instanceof OpResult.GetDataResult found) {
            long revision = found.getStat().getMzxid();
            context.stripes()
                    .observed(expectation.path(), revision, found.getStat().getVersion());
            if (revision > expectation.revision() || (fresh && revision != expectation.revision())) {
                unsatisfiable.add(expectation);
            } else if (revision < expectation.revision()) {
                behindBarrier = true;
            }
        } else if (fresh || Replies.code(read) != Code.NONODE) {
            // The client may not read the key, so the commit must fail there.
            unsatisfiable.add(expectation);
        } else {
            behindBarrier = true;
        }
    }

    /** Adds the checks that the observations are still valid, and the expected revisions. */
    void addChecks(CommitPlan plan) {
        if (required.isEmpty()) {
            return;
        }
        Map<Integer, Integer> versions = new TreeMap<>();
        for (Expectation expectation : required) {
            if (!unsatisfiable.contains(expectation)) {
                agree(expectation, versions);
            }
        }
        versions.forEach((stripe, version) ->
                plan.stripe(stripe, Op.check(context.stripes().node(stripe), version)));
        plan.revisions(
                context.layout().slot(context.id().value(), 0),
                required.stream().map(Expectation::revision).toList());
    }

    /** Returns the version to check for the revision of a key. */
    int version(String path, long revision) {
        IncarnationStripes.Observation seen = context.stripes().observation(path, revision);
        return seen == null || unsatisfiable.contains(new Expectation(path, revision))
                ? IncarnationStripes.NO_VERSION
                : seen.version();
    }
}
