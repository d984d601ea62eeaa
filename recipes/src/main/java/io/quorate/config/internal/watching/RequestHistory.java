package io.quorate.config.internal.watching;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.RequestCounts;
import io.quorate.config.internal.storage.RequestReport;
import io.quorate.config.internal.storage.Tally;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Remembers how many requests an instance has recently served with which revision. A rollout asks for these counts by
 * writing a question into its entry, and the answer becomes a part of the instance's status. The rollout compares the
 * errors under its canary, the revision on trial, with a baseline from before.
 *
 * <p>Confined to the serial executor of the watcher.
 */
final class RequestHistory {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** About ten minutes. */
    private static final int MAX_SLICES = 600;

    /** The baseline for a canary covers about this many of the latest requests, so that it is recent. */
    private static final int PAST_REQUESTS = 1000;

    /** The most bytes of a question. A longer value is the entry of another program. */
    private static final int MAX_QUESTION = 256;

    private record Slice(long revision, Tally served) {}

    private final RequestCounts counts;
    private final Timer timer;

    /** The newest comes first. */
    private final Deque<Slice> slices = new ArrayDeque<>();

    /** All requests up to the end of the newest slice. */
    private Tally total = Tally.NONE;

    /** The revision that serves requests now; -1 before the first one, and during a change. */
    private long revision = -1;

    /** The last revision that the instance ran as all others did. */
    private long published = -1;

    /** The canary that {@link #before} precedes; -1 outside a canary. */
    private long canary = -1;

    /** The baseline. It is fixed when a canary begins here, or else when a rollout first asks. */
    private Tally before = Tally.NONE;

    /** Identifies the rollout that asked last, by the backend revision that created its entry; -1 for none. */
    private long rollout = -1;

    private RequestReport report = RequestReport.IDLE;

    RequestHistory(RequestCounts counts, Timer timer) {
        this.counts = counts;
        this.timer = timer;
    }

    /** Samples the counts from now on. */
    void start() {
        endSlice();
        timer.set(INTERVAL, this::start);
    }

    void close() {
        timer.cancel();
    }

    /** Counts the next requests for no revision, because the listeners are applying a new one. */
    void beginChange() {
        endSlice();
        revision = -1;
    }

    /** Counts the next requests for the snapshot that the instance has applied. */
    void follow(ConfigSnapshot<?> running) {
        endSlice();
        revision = running.revision();
        if (running.origin() != Origin.CANARY) {
            published = revision;
            canary = -1;
        } else if (canary != revision) {
            canary = revision;
            before = past();
        }
    }

    /** Answers the question in the entry of the running rollout. Returns whether there is a new answer to write. */
    boolean answer(Optional<Entry> question) {
        String round = question.flatMap(Entry::optionalValue)
                .filter(value -> value.size() <= MAX_QUESTION)
                .map(Bytes::utf8)
                .orElse("");
        if (round.isEmpty()) {
            report = RequestReport.IDLE;
            return false;
        }
        if (round.equals(report.round())) {
            return false;
        }
        long asking = question.orElseThrow().createRevision();
        if (rollout != asking && canary < 0) {
            endSlice();
            before = past();
        }
        rollout = asking;
        report = new RequestReport(round, revision, totalNow(), before);
        return true;
    }

    RequestReport report() {
        return report;
    }

    /**
     * Returns the baseline: the latest requests under the published revision. With other revisions, the errors of a
     * withdrawn canary would excuse its next attempt.
     */
    private Tally past() {
        Tally sum = Tally.NONE;
        for (Slice slice : slices) {
            if (slice.revision() == published && published >= 0 && sum.requests() < PAST_REQUESTS) {
                sum = sum.plus(slice.served());
            }
        }
        return sum;
    }

    private void endSlice() {
        Tally now = totalNow();
        if (slices.size() == MAX_SLICES) {
            slices.removeLast();
        }
        slices.addFirst(new Slice(revision, now.minus(total)));
        total = now;
    }

    private Tally totalNow() {
        long errors = counts.errors();
        return new Tally(counts.successes() + errors, errors);
    }
}
