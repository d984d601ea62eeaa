package io.quorate.embedded;

import io.quorate.embedded.member.DiskMetrics;
import io.quorate.embedded.member.Lifecycle;
import io.quorate.embedded.member.Member;
import io.quorate.embedded.zab.RoleName;
import io.quorate.internal.Printable;
import io.quorate.spi.BackendView;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The recent status of a member.
 *
 * @param id the member's id, counted from 1
 * @param condition whether it runs
 * @param role its role; {@link BackendView.Role#UNREACHABLE} if it does not run
 * @param epoch the epoch in which it takes part, 0 if none
 * @param applied the last revision that it has applied
 * @param digest the digest of its state; members with the same {@code applied} have the same
 * @param sessions how many sessions are connected to it
 * @param state how much it keeps, and how much it may keep
 * @param disk how fast its disk is; empty if it keeps its data in memory, or does not run
 * @param alert the problems of the running member that need an operator: damaged files, lost data, a disk that is
 *     nearly full or slow, entries that nearly fill the heap, a certificate that expires, a member that is refused
 *     because of its configuration. An alert ends with its cause, except that of damaged files, which lasts until the
 *     member is restarted
 * @param failure why it failed, if it did
 */
public record MemberStatus(
        int id,
        Condition condition,
        BackendView.Role role,
        long epoch,
        long applied,
        long digest,
        int sessions,
        StateStatus state,
        Optional<Disk> disk,
        Optional<String> alert,
        Optional<String> failure) {

    /** Escapes foreign text in the alert and the failure. */
    public MemberStatus {
        alert = alert.map(Printable::printable);
        failure = failure.map(Printable::printable);
    }

    /** Whether a member runs. */
    public enum Condition {
        /** The member was not started, or was stopped. */
        STOPPED,
        /** The member reads its directory. */
        RECOVERING,
        /** The member takes part in its ensemble. */
        RUNNING,
        /** The member has halted by itself; {@link MemberStatus#failure} says why. */
        FAILED
    }

    static MemberStatus stopped(int id) {
        return withoutState(id, Condition.STOPPED);
    }

    /** Returns the status of a member that has no state, because it has stopped or has not begun. */
    static MemberStatus withoutState(int id, Condition condition) {
        return new MemberStatus(
                id,
                condition,
                BackendView.Role.UNREACHABLE,
                0,
                0,
                0,
                0,
                StateStatus.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    static MemberStatus of(Member member) {
        return new MemberStatus(
                member.id(),
                conditionOf(member),
                roleOf(member),
                member.epoch(),
                member.applied(),
                member.state().digest(),
                member.serving().sessions(),
                StateStatus.of(member),
                member.diskMetrics().map(Disk::of),
                member.alerts().stream().reduce((first, second) -> first + "; " + second),
                Optional.ofNullable(member.failure()).map(MemberStatus::describe));
    }

    /** Returns the same status with one more alert. */
    MemberStatus withAlert(String what) {
        String all = alert.map(known -> known + "; " + what).orElse(what);
        return new MemberStatus(
                id, condition, role, epoch, applied, digest, sessions, state, disk, Optional.of(all), failure);
    }

    private static String describe(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }

    private static Condition conditionOf(Member member) {
        return switch (member.lifecycle()) {
            case RECOVERING -> Condition.RECOVERING;
            case RUNNING, STOPPING, CLOSING -> Condition.RUNNING;
            case STOPPED -> Condition.STOPPED;
            case HALTED -> Condition.FAILED;
        };
    }

    private static BackendView.Role roleOf(Member member) {
        if (member.lifecycle() != Lifecycle.RUNNING && member.lifecycle() != Lifecycle.STOPPING) {
            return BackendView.Role.UNREACHABLE;
        }
        if (!member.isServing()) {
            return BackendView.Role.LOOKING;
        }
        return member.role() == RoleName.LEADING ? BackendView.Role.LEADER : BackendView.Role.FOLLOWER;
    }

    /**
     * Returns the member as it appears in the description of a backend.
     *
     * @param newest the newest revision of the ensemble, if known
     */
    BackendView.Member view(OptionalLong newest) {
        boolean reachable = role != BackendView.Role.UNREACHABLE;
        return new BackendView.Member(
                "member-" + id,
                role,
                reachable ? OptionalLong.of(epoch) : OptionalLong.empty(),
                Optional.empty(),
                reachable ? OptionalInt.of(sessions) : OptionalInt.empty(),
                OptionalInt.empty(),
                reachable && newest.isPresent()
                        ? OptionalLong.of(Math.max(0, newest.getAsLong() - applied))
                        : OptionalLong.empty(),
                failure.or(() -> alert));
    }

    /** Returns one line for people. */
    @Override
    public String toString() {
        String present = condition == Condition.RUNNING
                ? role + " epoch " + epoch + " applied " + applied + " sessions " + sessions
                : condition + failure.map(why -> ": " + why).orElse("");
        return "member " + id + " " + present
                + alert.map(what -> " ALERT: " + what).orElse("");
    }

    /**
     * How fast a member's disk has made records durable since the member started.
     *
     * <p>A force is slow if it takes longer than the {@linkplain EnsembleOptions#electionTimeout() election timeout}. A
     * leader whose disk takes three times as long steps down.
     *
     * @param forces how often records were made durable; one force (fsync) serves all that wait for it
     * @param slowForces how many of them were slow
     * @param last how long it took the last time, zero before the first
     * @param longest how long it took at most, zero before the first
     */
    public record Disk(long forces, long slowForces, Duration last, Duration longest) {

        static Disk of(DiskMetrics metrics) {
            return new Disk(
                    metrics.forces(),
                    metrics.slowForces(),
                    Duration.ofNanos(metrics.lastNanos()),
                    Duration.ofNanos(metrics.longestNanos()));
        }
    }
}
