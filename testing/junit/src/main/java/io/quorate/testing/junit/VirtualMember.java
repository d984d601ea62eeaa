package io.quorate.testing.junit;

import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.MemberSettings;
import io.quorate.embedded.internal.member.MemberSlot;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.BackendView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Runs a real {@link Member} in virtual time. Events of the {@link VirtualClock} replace its thread: one for each tick,
 * and one whenever it has work. The slot keeps its data across restarts. Confined to the clock's threads.
 */
final class VirtualMember {

    /** The time from an event until the member reacts. */
    private static final long RUN_NANOS = 10_000;

    /** A constant, so that the result does not depend on the machine. */
    private static final long HEAP_BYTES = 4L << 30;

    private final VirtualEnsemble ensemble;
    private final VirtualClock clock;
    private final VirtualNetwork network;
    private final MemberSlot slot;
    private final int members;
    private final long tickNanos;
    private boolean paused;
    private boolean runPlanned;

    /** Counts the starts, so that the ticks that were planned for an earlier start end. */
    private long incarnations;

    /** The last seen value of the member's counter that changes whenever it may have begun or ceased to serve. */
    private long servingVersion;

    VirtualMember(
            VirtualEnsemble ensemble, VirtualClock clock, VirtualNetwork network, int id, int members, long tickNanos) {
        this.ensemble = ensemble;
        this.clock = clock;
        this.network = network;
        // Without a directory, the slot keeps the data in memory.
        this.slot = new MemberSlot(id, null, tickNanos, LoopDriver.NONE);
        this.members = members;
        this.tickNanos = tickNanos;
    }

    int id() {
        return slot.id();
    }

    Optional<Member> member() {
        return slot.member();
    }

    boolean isPaused() {
        return paused;
    }

    void start() {
        List<Integer> ids = IntStream.rangeClosed(1, members).boxed().toList();
        incarnations++;
        // The member takes a snapshot after 10,000 records or 16 MiB.
        MemberSettings settings = new MemberSettings(
                ZabConfig.of(id(), incarnations, ids, ZabConfig.OLDEST_FORMAT),
                TreeLimits.DEFAULT,
                10_000,
                16 << 20,
                new HeapBudget(HEAP_BYTES),
                tickNanos,
                clock::nanos,
                clock::millis,
                EscapingLogger::of);
        slot.start(settings, network::endpoint, store -> store, this::planRun);
        planRun();
        // The members tick at different times.
        tickLater(incarnations, tickNanos + id() * 1_000_000L);
    }

    private void tickLater(long incarnation, long nanos) {
        clock.in(nanos, () -> {
            if (incarnation == incarnations && slot.member().isPresent()) {
                tickLater(incarnation, tickNanos);
                if (!paused) {
                    slot.member().ifPresent(Member::tick);
                    run();
                }
            }
        });
    }

    private void planRun() {
        if (!runPlanned) {
            runPlanned = true;
            clock.in(RUN_NANOS, () -> {
                runPlanned = false;
                run();
            });
        }
    }

    private void run() {
        Member member = slot.member().orElse(null);
        if (member == null || paused) {
            return;
        }
        boolean more = true;
        while (more) {
            more = member.runOnce();
        }
        // A released member has ended and given up its storage.
        if (member.isReleased()) {
            slot.clear();
            ensemble.membersChanged();
        } else if (member.sessionService().version() != servingVersion) {
            servingVersion = member.sessionService().version();
            ensemble.membersChanged();
        }
    }

    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        planRun();
    }

    void kill() {
        paused = false;
        slot.member().ifPresent(member -> {
            member.kill();
            slot.clear();
        });
        ensemble.membersChanged();
    }

    void stop() {
        paused = false;
        slot.member().ifPresent(Member::stop);
        planRun();
    }

    BackendView.Member view() {
        Optional<Member> up = slot.member();
        return new BackendView.Member(
                "member-" + id(),
                up.map(VirtualMember::role).orElse(BackendView.Role.UNREACHABLE),
                up.map(member -> OptionalLong.of(member.epoch())).orElseGet(OptionalLong::empty),
                Optional.empty(),
                up.map(member -> OptionalInt.of(member.sessionService().sessions()))
                        .orElseGet(OptionalInt::empty),
                OptionalInt.empty(),
                OptionalLong.empty(),
                Optional.empty());
    }

    private static BackendView.Role role(Member member) {
        if (!member.isServing()) {
            return BackendView.Role.LOOKING;
        }
        return member.takesWrites() ? BackendView.Role.LEADER : BackendView.Role.FOLLOWER;
    }
}
