package io.quorate.embedded;

import io.quorate.Incubating;
import io.quorate.embedded.internal.member.Alerts;
import io.quorate.embedded.internal.member.DiskMetrics;
import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.internal.Printable;
import io.quorate.spi.BackendView;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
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
 * @param alerts the problems of the running member that need an operator. An alert ends with its cause
 * @param failure why it failed, if it did
 */
@Incubating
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
        Map<AlertKind, String> alerts,
        Optional<String> failure) {

    /** Escapes foreign text in the alert and the failure. */
    public MemberStatus {
        Map<AlertKind, String> escaped = new EnumMap<>(AlertKind.class);
        alerts.forEach((kind, text) -> escaped.put(kind, Printable.printable(text)));
        alerts = Collections.unmodifiableMap(escaped);
        failure = failure.map(Printable::printable);
    }

    /** Returns all alerts as one text; empty if there is none. */
    public Optional<String> alert() {
        return alerts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", alerts.values()));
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
                Map.of(),
                Optional.empty());
    }

    static MemberStatus of(Member member) {
        Alerts alerts = member.alerts();
        MemberStatus plain = new MemberStatus(
                member.id(),
                conditionOf(member),
                roleOf(member),
                member.epoch(),
                member.applied(),
                member.state().digest(),
                member.sessionService().sessions(),
                StateStatus.of(member),
                member.diskMetrics().map(Disk::of),
                Map.of(),
                Optional.ofNullable(member.failure()).map(MemberStatus::describe));
        return plain.withAlert(AlertKind.DAMAGED_FILES, alerts.damage())
                .withAlert(AlertKind.EXCLUDED, alerts.exclusion())
                .withAlert(AlertKind.NO_VOTE, alerts.lostVote())
                .withAlert(AlertKind.DISK, alerts.disk())
                .withAlert(AlertKind.HEAP, alerts.heap())
                .withAlert(AlertKind.HEAP, alerts.snapshot());
    }

    /** Returns the same status with one more alert. */
    MemberStatus withAlert(AlertKind kind, String what) {
        Map<AlertKind, String> all = new HashMap<>(alerts);
        all.merge(kind, what, (first, second) -> first + "; " + second);
        return new MemberStatus(id, condition, role, epoch, applied, digest, sessions, state, disk, all, failure);
    }

    MemberStatus withAlert(AlertKind kind, Optional<String> what) {
        return what.isEmpty() ? this : withAlert(kind, what.get());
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
        if (member.members().has(member.id(), MemberList.Part.OBSERVER)) {
            return BackendView.Role.OBSERVER;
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
                failure.or(this::alert));
    }

    /** Returns one line for people. */
    @Override
    public String toString() {
        String present = condition == Condition.RUNNING
                ? role + " epoch " + epoch + " applied " + applied + " sessions " + sessions
                : condition + failure.map(why -> ": " + why).orElse("");
        return "member " + id + " " + present
                + alert().map(what -> " ALERT: " + what).orElse("");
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
