package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.EnsembleDirectory;
import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.ClusterIdentity;
import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.BackendView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Monitors an {@link EnsembleMember}, one member of an ensemble in several processes. It decides whether the member may
 * begin a new cluster, and publishes its status, its readiness and its view of the others.
 *
 * <p>The ensemble's loop calls {@link #onIteration} and {@link #update}, and owns the plain fields. Any thread may read
 * the volatile ones. The lock guards {@code over}, and wakes the callers of {@link #awaitServing}.
 *
 * <p>A member <i>serves</i> while it leads or follows an established leader. After {@code quorate recover} has made a
 * new cluster from one directory, that cluster has a later <i>generation</i>, which the old members learn from a member
 * of the new cluster.
 */
final class MemberMonitor extends MemberHostListener {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);

    /** After so many ticks without a leader, the member reports what is missing. */
    private static final int LEADERLESS_WARNING_TICKS = 5 * MemberHost.TICKS_PER_ELECTION;

    /** A member stays ready for so many ticks without serving, because its clients wait for an election. */
    private static final int READY_TICKS = 3 * MemberHost.TICKS_PER_ELECTION;

    /**
     * The state of a member and of its ensemble, as the member knew them at one moment.
     *
     * @param leader the id of the member that leads, 0 if none
     * @param members the committed list
     * @param behind at the leader, how many records each connected member has not acknowledged yet, by its id
     */
    record Known(
            MemberStatus status,
            int leader,
            Set<Integer> connected,
            MemberList members,
            long logEnd,
            long commitIndex,
            Map<Integer, Long> behind) {}

    private final MemberOptions config;
    private final AddressBook addresses;
    private final Supplier<TcpNetwork> network;
    private final Supplier<EnsembleDirectory> directory;
    private final Supplier<Optional<String>> backupAlert;
    private final Optional<AutomaticObservers> observers;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition servingChanged = lock.newCondition();
    private volatile boolean serving;

    /**
     * Whether a rolling update may stop the next member. It turns true when this member serves, has all data and
     * reaches the voters that the leader reaches (it is <i>settled</i>), and stays true during an election.
     */
    private volatile boolean ready;

    /** Whether the member has been ready, and has not ended or been excluded since. Needs no quorum. */
    private volatile boolean joined;

    /** Whether the member has stopped or halted. */
    private boolean over;

    /** The ticks since the member last served. */
    private int idleTicks;

    /** The ticks since the member last sent its status to the others. */
    private int ticksSinceReport;

    private int leaderlessTicks;
    private List<String> mistakes = List.of();
    // At the last check, how often others had refused this member because another process has its id.
    private long refusedAsTwin;

    /**
     * Whether an empty directory is the beginning of this member, and not the loss of its data. The others may know
     * better than the configuration.
     */
    volatile boolean beginsAsNew;

    /** The answer to other members, which ask for it before they begin. */
    volatile BootstrapStatus bootstrapStatus = BootstrapStatus.UNKNOWN;

    /** Why the member could not store the identity of its cluster. */
    private volatile @Nullable String identityFailure;

    private volatile Known known;

    /**
     * Creates the monitor of a member that is not started.
     *
     * @param network connects the member to the others; not called by this constructor
     */
    MemberMonitor(
            MemberOptions config,
            AddressBook addresses,
            Supplier<TcpNetwork> network,
            Supplier<EnsembleDirectory> directory,
            Supplier<Optional<String>> backupAlert) {
        this.directory = directory;
        this.backupAlert = backupAlert;
        this.config = config;
        this.addresses = addresses;
        this.network = network;
        this.observers = config.pattern().map(pattern -> new AutomaticObservers(config, pattern));
        this.beginsAsNew = config.bootstrap();
        this.known = alone(MemberStatus.stopped(config.id()));
    }

    /** Returns the known state of a member without connections. */
    private Known alone(MemberStatus status) {
        return new Known(status, 0, Set.of(), configuredMembers(), 0, 0, Map.of());
    }

    private MemberList configuredMembers() {
        return MemberList.of(config.members().keySet().stream()
                .filter(id -> id != config.id() || !config.joinsByItself())
                .toList());
    }

    // ---- what any thread may ask

    MemberStatus status() {
        MemberStatus present = known.status()
                .withAlert(AlertKind.CONNECTION, network.get().alert())
                .withAlert(
                        AlertKind.NO_LEADER,
                        network.get().failuresAtStart().map(why -> "member " + config.id() + " " + why))
                .withAlert(AlertKind.CERTIFICATE, network.get().expiringCertificates())
                .withAlert(AlertKind.BACKUP, backupAlert.get());
        for (String alert : network.get().memberAlerts()) {
            present = present.withAlert(AlertKind.SETTINGS, alert);
        }
        return present;
    }

    /** Returns the member's recent state; its status lacks the alerts of the network. */
    Known known() {
        return known;
    }

    boolean isServing() {
        return serving;
    }

    boolean isReady() {
        return ready;
    }

    boolean hasJoined() {
        return joined;
    }

    boolean awaitServing(long nanos) throws InterruptedException {
        lock.lock();
        try {
            long left = nanos;
            while (!serving && !over && left > 0) {
                left = servingChanged.awaitNanos(left);
            }
            Optional<String> failure = known.status().failure();
            if (failure.isPresent()) {
                throw new BackendUnavailableException(
                        "member " + config.id() + " has halted: " + failure.get()
                                + "; remove that cause, and restart the process",
                        null);
            }
            return serving;
        } finally {
            lock.unlock();
        }
    }

    @Override
    BackendView describe() {
        return view().describe();
    }

    private ClusterView view() {
        return new ClusterView(
                config, known, status(), network.get().reports(), network.get().answeringAtStart());
    }

    // ---- beginning

    /** Publishes that the member asks all others for their data before it begins. Called before the member starts. */
    void waitsForOthers(boolean mayBegin) {
        MemberStatus status = MemberStatus.withoutState(config.id(), MemberStatus.Condition.RECOVERING);
        if (!mayBegin) {
            String why = "member " + config.id() + " cannot begin a new cluster with the members "
                    + new TreeSet<>(config.members().keySet()) + ", and waits for one that has data. A new cluster"
                    + " needs empty directories, and the ids 1, 2, … up to " + ZabConfig.MAX_VOTERS + " without a gap";
            log.warn("{}", why);
            status = status.withAlert(AlertKind.SETTINGS, why);
        } else if (config.members().size() > 1) {
            status = status.withAlert(
                    AlertKind.NO_LEADER,
                    "waits for all other members, to begin a new cluster with them: "
                            + config.pattern()
                                    .map(pattern -> "run at least " + pattern.voters()
                                            + " replicas, with podManagementPolicy Parallel"
                                            + " and publishNotReadyAddresses")
                                    .orElse("start those that do not run, and set bootstrap=true for all."
                                            + " Member 1 begins first, and its log names each member"
                                            + " that it cannot reach"));
        }
        known = alone(status);
        started.complete(null);
    }

    /**
     * Decides how the member begins with an empty directory. Called before the member starts.
     *
     * @param others what the others have
     * @param random chooses the identity of a new cluster, unless another founder has one
     */
    void beginAs(BootstrapStatus others, RandomGenerator random) {
        if (others == BootstrapStatus.ESTABLISHED && config.pattern().isPresent()) {
            log.info("member {} has an empty directory, and gets everything from the others", config.id());
        } else if (others == BootstrapStatus.ESTABLISHED) {
            log.warn(
                    "member {} is configured to begin a new cluster, but others have begun it before: it gets everything"
                            + " from them, and does not vote before; take bootstrap out of its configuration",
                    config.id());
        } else {
            log.info("member {} begins a new cluster with all others", config.id());
        }
        // A founder stores the identity before it gets its vote, so that a restart finds both or neither.
        beginsAsNew = others == BootstrapStatus.NEW
                && takeIdentity(addresses.identity().ofFounders().orElseGet(() -> ClusterIdentity.random(random)));
        bootstrapStatus = beginsAsNew ? BootstrapStatus.NEW : BootstrapStatus.UNKNOWN;
    }

    /** Makes this member, which has no data, one of another cluster. If that fails, the member halts soon. */
    private boolean takeIdentity(long identity) {
        try {
            if (addresses.generation().current() != 0) {
                directory.get().noteGeneration(0);
            }
            directory.get().noteIdentity(identity);
        } catch (IOException e) {
            identityFailure =
                    "member " + config.id() + " cannot note the identity of the cluster in its directory: " + e;
            return false;
        }
        addresses.identity().set(identity, 0);
        network.get().disconnectAll();
        log.info(
                "member {} belongs to the cluster with the identity {}", config.id(), ClusterIdentity.format(identity));
        return true;
    }

    // ---- observing the member

    @Override
    boolean onIteration(List<Member> running) {
        // There is one at most.
        running.forEach(member -> {
            if (member.lifecycle() == Lifecycle.RUNNING) {
                followIdentity(member);
            }
            if (addresses.generation().isOutdated() && member.lifecycle() == Lifecycle.RUNNING) {
                followRecovery(member);
            }
            if (bootstrapStatus != BootstrapStatus.ESTABLISHED) {
                bootstrapStatus = bootstrapStatusOf(member);
            }
            if (!started.isDone()) {
                checkWhetherStarted(member);
            }
            if (member.isServing() != serving) {
                publish(member);
            }
        });
        return true;
    }

    /** Lets a member that has no data, and is not receiving any, join the cluster of the members that it has met. */
    private void followIdentity(Member member) {
        OptionalLong offer = addresses.identity().takeOffer();
        if (offer.isPresent() && member.logEnd() == 0 && member.leader() == 0) {
            takeIdentity(offer.getAsLong());
        }
        String failure = identityFailure;
        if (failure != null) {
            member.halt(failure);
        }
    }

    /** Lets an empty member join the recovered cluster, and halts one that has data from before the recovery. */
    private void followRecovery(Member member) {
        long newest = addresses.generation().newest();
        try {
            if (member.logEnd() > 0) {
                member.halt(directory.get().whyOutdated());
                directory.get().noteOutdated();
                return;
            }
            directory.get().noteGeneration(newest);
            addresses.generation().set(newest);
            network.get().disconnectAll();
            log.info("member {} joins the cluster that was recovered at revision {}", config.id(), newest);
        } catch (IOException e) {
            member.halt("member " + config.id() + " cannot note the recovery of the cluster in its directory: " + e);
        }
    }

    /**
     * Returns the answer to members that want to begin a cluster. A voter without records still answers NEW, so that
     * the founders need not start at the same moment. Without a vote it may have lost data, and answers UNKNOWN.
     */
    private BootstrapStatus bootstrapStatusOf(Member member) {
        if (member.lifecycle() == Lifecycle.RECOVERING) {
            return bootstrapStatus;
        } else if (member.logEnd() > 0) {
            return BootstrapStatus.ESTABLISHED;
        }
        return member.mayVote() ? BootstrapStatus.NEW : BootstrapStatus.UNKNOWN;
    }

    private void checkWhetherStarted(Member member) {
        Throwable failure = member.failure();
        if (member.lifecycle() == Lifecycle.HALTED && failure != null) {
            publish(member);
            started.completeExceptionally(failure);
        } else if (member.lifecycle() != Lifecycle.RECOVERING) {
            started.complete(null);
        }
    }

    /** Counts the ticks without a leader, and logs what is missing. Otherwise the member would wait silently. */
    private void waitForLeader(Member member) {
        boolean isLeaderless = member.lifecycle() == Lifecycle.RUNNING && member.leader() == 0;
        leaderlessTicks = isLeaderless ? leaderlessTicks + 1 : 0;
        if (leaderlessTicks == LEADERLESS_WARNING_TICKS) {
            log.warn("{}", whatIsMissing(member));
        }
        if (leaderlessTicks % LEADERLESS_WARNING_TICKS == 0) {
            long refused = network.get().refusedAsTwin();
            if (leaderlessTicks > LEADERLESS_WARNING_TICKS && refused > refusedAsTwin) {
                // The refusals persist, so the other process is alive. Halt, or this one would take its place as soon
                // as that one restarts.
                member.halt("another process runs as member " + config.id() + " of cluster " + config.cluster()
                        + "; give this one an id of its own, or stop the other and start this one again");
            }
            refusedAsTwin = refused;
        }
    }

    private static boolean hasData(Member member) {
        return member.mayVote() || member.logEnd() > 0;
    }

    /**
     * Returns the members. While not serving, it prefers the last list that the member has learned, which may not be
     * applied yet. Either list is empty until the log has changed the initial members.
     */
    private MemberList membersOf(Member member) {
        MemberList applied = member.state().membership().members();
        MemberList list = member.isServing() ? applied : addresses.latest();
        if (!list.members().isEmpty()) {
            return list;
        }
        return hasData(member) ? member.members() : configuredMembers();
    }

    private String whatIsMissing(Member member) {
        boolean hasData = hasData(member);
        Set<Integer> others = new TreeSet<>(membersOf(member).members().keySet());
        others.remove(config.id());
        String what = "member " + config.id()
                + (hasData ? " finds no leader" : " has no data, and there is no leader to get any from")
                + "; of the others, " + others + ", it is connected to " + new TreeSet<>(member.connected())
                + network.get().failures().map(why -> "; it " + why).orElse("");
        Optional<String> refusal = observers.flatMap(AutomaticObservers::refusal);
        if (refusal.isPresent()) {
            return what + ". No voter accepts it as an observer: " + refusal.get();
        } else if (hasData) {
            return what + ". " + (membersOf(member).voters().size() / 2 + 1) + " members must run and reach each other";
        } else if (member.members().members().size() != config.members().size()) {
            return what + ". Its directory was created with another number of members, and has no data: stop this"
                    + " member, delete its directory, and start it again";
        } else if (config.joinsByItself()
                || network.get().alert().isPresent()
                || !network.get().memberAlerts().isEmpty()) {
            // A new cluster would not help, and might lose the data of the others.
            return what;
        }
        return what + ". Start the members that have the data, or look why they are not reached. If too few of them"
                + " are left, run quorate recover on one. If the cluster is new or no member has data any more, restart"
                + " all members with bootstrap=true, and then restore your backup";
    }

    // ---- status

    @Override
    void update(List<Member> running) {
        if (running.isEmpty()) {
            publish(alone(MemberStatus.stopped(config.id())), false, true);
        }
        running.forEach(member -> {
            waitForLeader(member);
            if (!ready || ticksSinceReport == 0 || !membersOf(member).equals(known.members())) {
                checkConfiguration(member);
            }
            publish(member);
            // After the status, so that a caller whose change is complete sees it there.
            changes.update(member);
            observers.ifPresent(automatic -> automatic.tick(member, network.get()));
            updateReadiness(member);
            if (++ticksSinceReport >= MemberHost.TICKS_PER_ELECTION) {
                ticksSinceReport = 0;
                network.get().report(ClusterView.report(known, status()));
            }
        });
    }

    private void updateReadiness(Member member) {
        idleTicks = serving ? 0 : idleTicks + 1;
        boolean isOut = member.lifecycle() != Lifecycle.RUNNING
                || known.status().alerts().containsKey(AlertKind.EXCLUDED);
        ready = !isOut && idleTicks <= READY_TICKS && (ready || (serving && view().isSettled()));
        joined = !isOut && (joined || ready);
    }

    /** Compares the configuration with the members of the ensemble, and logs each new mistake. */
    private void checkConfiguration(Member member) {
        List<String> found = hasData(member) && member.lifecycle() == Lifecycle.RUNNING
                ? mistakesFor(membersOf(member).voters())
                : List.of();
        found.stream().filter(what -> !mistakes.contains(what)).forEach(what -> log.warn("{}", what));
        mistakes = found;
    }

    private List<String> mistakesFor(Set<Integer> voters) {
        Set<Integer> unnamed = new TreeSet<>(voters);
        unnamed.removeAll(config.members().keySet());
        List<String> found = new ArrayList<>();
        if (voters.size() > 1 && isRefusedForItsMissingIdentity()) {
            found.add("member " + config.id() + " has data, but its directory lacks the file identity, so the others"
                    + " refuse it. If this data is from their cluster, stop this member, copy that file from another"
                    + " member, and start it again");
        }
        if (config.pattern().isPresent()) {
            int wanted = config.pattern().get().voters();
            if (voters.size() != wanted || Collections.max(voters) != wanted) {
                found.add("the settings of member " + config.id() + " name " + wanted + " voters, but the voters are "
                        + voters + ": correct the setting voters, or change them with quorate member");
            }
        } else if (config.bootstrap() && config.namesInitialMembers() && !unnamed.isEmpty()) {
            found.add("member " + config.id() + " has bootstrap=true, but its configuration does not name the voters "
                    + unnamed + ". If the members "
                    + new TreeSet<>(config.members().keySet())
                    + " lost their directories while those are out of reach, they would begin a second cluster: remove"
                    + " bootstrap from the configuration, and restart the member");
        }
        unnamed.removeIf(addresses::knows);
        if (!unnamed.isEmpty()) {
            found.add("member " + config.id() + " has no address of the voters " + unnamed
                    + ": add them to its configuration, and restart it");
        }
        return found;
    }

    private boolean isRefusedForItsMissingIdentity() {
        long identity = addresses.identity().current();
        return identity == ClusterIdentity.NONE
                || (identity == ClusterIdentity.UNRECORDED
                        && !serving
                        && network.get().hasMetOtherCluster());
    }

    private void publish(Member member) {
        MemberStatus present =
                MemberStatus.of(member).withAlert(AlertKind.NO_LEADER, observers.flatMap(AutomaticObservers::alert));
        if (leaderlessTicks >= LEADERLESS_WARNING_TICKS && member.leader() == 0) {
            present = present.withAlert(AlertKind.NO_LEADER, whatIsMissing(member));
        }
        for (String mistake : mistakes) {
            present = present.withAlert(AlertKind.SETTINGS, mistake);
        }
        Known now = new Known(
                present,
                member.leader(),
                member.connected(),
                membersOf(member),
                member.logEnd(),
                member.peer().commitIndex(),
                member.peer().behind());
        if (present.role() != known.status().role() || !now.connected().equals(known.connected())) {
            // The next tick sends a report.
            ticksSinceReport = MemberHost.TICKS_PER_ELECTION;
        }
        publish(now, member.isServing(), member.lifecycle().isOver());
    }

    private void publish(Known now, boolean nowServing, boolean nowOver) {
        if (nowOver) {
            ready = false;
            joined = false;
        }
        known = now;
        addresses.identity().setServes(nowServing);
        lock.lock();
        try {
            serving = nowServing;
            over = nowOver;
            servingChanged.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
