package io.quorate.embedded.process;

import io.quorate.embedded.ClusterRecovery;
import io.quorate.embedded.ClusterRecovery.Risk;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into an ensemble of processes and its network, one at a time. Each fault is healed before the next
 * one.
 */
final class FaultInjection {

    private static final long HEAL_SECONDS = 120;
    private static final long POLL_MILLIS = 50;
    private static final int SESSION_MILLIS = (int) MemberProcess.SESSION.toMillis();
    private static final long MEBIBYTE = 1 << 20;

    /** The kinds of faults, with their relative frequencies. */
    enum Kind {
        KILL_LEADER(6),
        KILL_ANY(3),
        KILL_ALL(2),
        KILL_IN_PARTITION(2),
        STOP_LEADER_PROCESS(3),
        STOP_ANY_PROCESS(3),
        ISOLATE_LEADER(3),
        ISOLATE_ONE_WAY(2),
        SPLIT(3),
        DELAY(2),
        CUT(2),
        HALF_OPEN(2),
        HAND_OVER(2),
        REPLACE(1),
        FILL_DISK(2),
        CHANGE_MEMBERS(3),
        /** Only in an ensemble that begins with an earlier release, see {@link Upgrade}. */
        UPGRADE_ONE(0),
        RETURN_ONE(0),
        RETURN_AFTER_UPGRADE(0),
        RETURN_TOO_LATE(0),
        /** Loses acknowledged writes, so only the end of a round can have it: see {@link Round}. */
        LOSE_QUORUM(0);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        static Kind any(Random random) {
            List<Kind> lots = new ArrayList<>();
            for (Kind kind : values()) {
                lots.addAll(Collections.nCopies(kind.weight, kind));
            }
            return lots.get(random.nextInt(lots.size()));
        }
    }

    private final ProcessEnsemble ensemble;
    private final Random random;
    private final long electionMillis;
    private final @Nullable SmallDisk smallDisk;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Long> killedLeaders = new ArrayList<>();
    private int changes;
    private final List<String> history = new ArrayList<>();
    private String earlierJars = "";
    private final List<Integer> earlier = new ArrayList<>();

    /** Creates the injection. {@code smallDisk} is the disk of the last member, if it has its own. */
    FaultInjection(ProcessEnsemble ensemble, Random random, long electionMillis, @Nullable SmallDisk smallDisk) {
        this.ensemble = ensemble;
        this.random = random;
        this.electionMillis = electionMillis;
        this.smallDisk = smallDisk;
    }

    /** Returns how often each kind of fault was injected. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Returns a line for each fault, with the times of its injection and its healing. */
    List<String> history() {
        return history;
    }

    /** Returns the times at which a leader was killed while the other members could reach each other. */
    List<Long> killedLeaders() {
        return killedLeaders;
    }

    /** Injects a fault, waits for a while, heals it, and waits until all members serve. */
    void cause(Kind kind) throws Exception {
        switch (kind) {
            case KILL_LEADER -> killLeader();
            case KILL_ANY -> killAny();
            case KILL_ALL -> killAll();
            case KILL_IN_PARTITION -> killInPartition();
            case STOP_LEADER_PROCESS -> stopProcess(leaderOrAny());
            case STOP_ANY_PROCESS -> stopProcess(any());
            case ISOLATE_LEADER -> separate("isolated leader", Set.of(leaderOrAny()));
            case ISOLATE_ONE_WAY -> isolateOneWay();
            case SPLIT -> separate("split", group());
            case DELAY -> delay();
            case CUT -> cut();
            case HALF_OPEN -> halfOpen();
            case HAND_OVER -> handOver();
            case REPLACE -> replace();
            case FILL_DISK -> fillDisk();
            case CHANGE_MEMBERS -> changeMembers();
            case UPGRADE_ONE -> upgradeOne();
            case RETURN_ONE -> returnOne();
            case RETURN_AFTER_UPGRADE -> returnAfterUpgrade();
            case RETURN_TOO_LATE -> returnTooLate();
            case LOSE_QUORUM -> loseQuorum();
            default -> throw new IllegalArgumentException("no fault " + kind);
        }
        ensemble.network().heal();
        note("is undone");
        awaitAllServe();
        note("all serve");
    }

    private void note(String what) {
        history.add(System.nanoTime() + " " + what);
    }

    private void count(String fault) {
        note(fault);
        counts.merge(fault, 1, Integer::sum);
    }

    static void pause(long millis) throws InterruptedException {
        RealTime.sleep(Duration.ofMillis(millis), "paces the faults and the load of real processes");
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private int any() {
        return 1 + random.nextInt(ensemble.size());
    }

    private int leaderOrAny() throws InterruptedException {
        OptionalInt leader = ensemble.leader();
        return leader.isPresent() ? leader.getAsInt() : any();
    }

    private Set<Integer> others(Set<Integer> group) {
        Set<Integer> others = new HashSet<>(ensemble.ids());
        others.removeAll(group);
        return others;
    }

    /** Returns a random group of members, but never all. */
    private Set<Integer> group() {
        List<Integer> ids = new ArrayList<>(ensemble.ids());
        Collections.shuffle(ids, random);
        return new HashSet<>(ids.subList(0, 1 + random.nextInt(ids.size() - 1)));
    }

    /** Returns a random duration. Most are about as long as an election, a few exceed the session timeout. */
    private long disturbedMillis() {
        return random.nextInt(4) == 0
                ? SESSION_MILLIS + random.nextInt(SESSION_MILLIS)
                : electionMillis / 2 + random.nextInt((int) (3 * electionMillis));
    }

    // ---- processes

    private void killLeader() throws Exception {
        OptionalInt leader = ensemble.leader();
        if (leader.isPresent()) {
            count("kill -9 of the leader");
            killedLeaders.add(System.nanoTime());
            ensemble.kill(leader.getAsInt());
            pause(electionMillis + random.nextInt(1_000));
            ensemble.start(leader.getAsInt());
        }
    }

    private void killAny() throws Exception {
        count("kill -9 of any member");
        int victim = any();
        ensemble.kill(victim);
        pause(random.nextInt(2_000));
        ensemble.start(victim);
    }

    private void killAll() throws Exception {
        count("kill -9 of all members");
        for (int id : ensemble.ids()) {
            ensemble.kill(id);
        }
        ensemble.startAll();
    }

    /**
     * Kills a member while another one is cut off. With three members, there is no quorum until one of them returns.
     */
    private void killInPartition() throws Exception {
        count("kill -9 during a partition");
        int alone = any();
        ensemble.network().silence(Set.of(alone), others(Set.of(alone)));
        ensemble.network().silence(others(Set.of(alone)), Set.of(alone));
        pause(random.nextInt((int) (2 * electionMillis)));
        int victim = 1 + alone % ensemble.size();
        ensemble.kill(victim);
        if (random.nextBoolean()) {
            ensemble.network().heal();
            pause(random.nextInt((int) (2 * electionMillis)));
        }
        ensemble.start(victim);
    }

    /** Pauses a process for up to three session timeouts. */
    private void stopProcess(int victim) throws Exception {
        boolean isLong = random.nextInt(3) == 0;
        count(isLong ? "SIGSTOP beyond the session timeout" : "SIGSTOP");
        RunningMember member = ensemble.member(victim).orElseThrow();
        member.pause();
        try {
            pause(isLong ? SESSION_MILLIS + random.nextInt(2 * SESSION_MILLIS) : disturbedMillis());
        } finally {
            member.resume();
        }
    }

    private void handOver() throws Exception {
        count("stop of the leader in good order");
        int leader = leaderOrAny();
        ensemble.stop(leader);
        pause(random.nextInt(500));
        ensemble.start(leader);
    }

    /**
     * Replaces a member. This is allowed only while all other members run, because they have all acknowledged records.
     */
    private void replace() throws Exception {
        count("replaced by an empty directory");
        int victim = any();
        ensemble.kill(victim);
        ensemble.wipe(victim);
        pause(random.nextInt(1_000));
        ensemble.start(victim);
        awaitAllServe();
        // It counts in quorums again once a record after its admission is committed.
        long returned =
                ensemble.status(victim).map(ProcessEnsemble.Status::applied).orElse(0L);
        awaitStatus(victim, status -> status.applied() > returned + 10, "does not apply what the others commit");
    }

    /** Follows the page "When data is lost". Against its advice, the lost members return with their directories. */
    private void loseQuorum() throws Exception {
        count("all members but one lost, and recovered");
        int survivor = any();
        Set<Integer> lost = others(Set.of(survivor));
        // The lost members commit writes that the survivor lacks.
        ensemble.network().refuse(Set.of(survivor), lost);
        pause(2 * electionMillis);
        for (int id : ensemble.ids()) {
            ensemble.kill(id);
        }
        ensemble.network().heal();
        try (ClusterRecovery recovery = ClusterRecovery.open(ensemble.data(survivor))) {
            pause(SESSION_MILLIS);
            // The proxies of the test keep listening for the killed members.
            recovery.complete(Risk.RUNNING_MEMBERS);
        }
        ensemble.start(survivor);
        awaitStatus(survivor, ProcessEnsemble.Status::serves, "does not serve after its recovery");
        ensemble.startAndExpectRefusal(lost, "the cluster was recovered from another member");
        for (int id : lost) {
            ensemble.wipe(id);
            ensemble.start(id);
        }
    }

    // ---- the members

    /** Returns how often a member was removed or added. */
    int changes() {
        return changes;
    }

    /** Removes a member, and adds it again with its directory or an empty one. Sometimes kills the leader meanwhile. */
    private void changeMembers() throws Exception {
        count("removed from the members, and added again");
        int victim = any();
        change("remove", victim);
        if (random.nextBoolean()) {
            ensemble.stop(victim);
        } else {
            ensemble.kill(victim);
        }
        if (random.nextBoolean()) {
            ensemble.wipe(victim);
        }
        if (earlier.remove(Integer.valueOf(victim))) {
            // While it was away, all members may have run the present release, and then use a format that the earlier
            // one does not know.
            ensemble.release(victim, "");
        }
        pause(random.nextInt(500));
        ensemble.start(victim);
        change("add", victim);
    }

    private void change(String how, int victim) throws Exception {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(HEAL_SECONDS);
        boolean kills = random.nextInt(3) == 0;
        String answer = "";
        while (!answer.equals("changed") && !(how.equals("remove") && answer.contains("there is no member"))) {
            if (System.nanoTime() - limit > 0) {
                throw new NoProgressException("the ensemble did not " + how + " member " + victim + " within "
                        + HEAL_SECONDS + " s: " + answer);
            }
            int asked = any();
            Optional<RunningMember> member = asked == victim ? Optional.empty() : ensemble.member(asked);
            if (member.isPresent()) {
                CompletableFuture<String> answered = member.get().ask(how + " " + victim);
                if (kills) {
                    kills = false;
                    pause(random.nextInt(30));
                    int killed = leaderOrAny();
                    ensemble.kill(killed);
                    ensemble.start(killed);
                }
                answer = answered.get(HEAL_SECONDS, TimeUnit.SECONDS);
            }
        }
        changes++;
        note(how + " " + victim + " is complete");
    }

    // ---- releases

    /** Has all members begin with an earlier release. */
    void beginWith(String jars) {
        earlierJars = jars;
        earlier.addAll(ensemble.ids());
        ensemble.ids().forEach(id -> ensemble.release(id, jars));
    }

    /** Restarts one of the members that run the earlier release with the present one. */
    private void upgradeOne() throws Exception {
        if (!earlier.isEmpty()) {
            count("upgraded to the present release");
            restart(earlier.get(random.nextInt(earlier.size())), "");
        }
    }

    /** Restarts a member with the earlier release, which is possible as long as another one runs it. */
    private void returnOne() throws Exception {
        List<Integer> present = new ArrayList<>(ensemble.ids());
        present.removeAll(earlier);
        if (!earlier.isEmpty() && !present.isEmpty()) {
            count("returned to the earlier release");
            restart(present.get(random.nextInt(present.size())), earlierJars);
        }
    }

    /** Restarts a member with the earlier release after all were upgraded. Both releases have the same format. */
    private void returnAfterUpgrade() throws Exception {
        count("returned to the earlier release after the upgrade");
        restart(any(), earlierJars);
    }

    private void restart(int id, String jars) throws Exception {
        if (random.nextBoolean()) {
            ensemble.stop(id);
        } else {
            ensemble.kill(id);
        }
        ensemble.release(id, jars);
        if (jars.isEmpty()) {
            earlier.remove(Integer.valueOf(id));
        } else {
            earlier.add(id);
        }
        ensemble.start(id);
    }

    /** All members have the newer format, so that the earlier release refuses the files of each. */
    private void returnTooLate() throws Exception {
        int victim = any();
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(HEAL_SECONDS);
        while (!Files.readString(ensemble.log(victim)).contains("all members know format")) {
            if (System.nanoTime() - limit > 0) {
                throw new NoProgressException("the members run the present release, but do not use its format");
            }
            pause(POLL_MILLIS);
        }
        count("earlier release refused the files");
        ensemble.kill(victim);
        ensemble.release(victim, earlierJars);
        try {
            ensemble.start(victim);
            throw new NoProgressException(
                    "member " + victim + " has started with a release that cannot read its files");
        } catch (IllegalStateException e) {
            if (!Files.readString(ensemble.log(victim)).contains("start the newer release again")) {
                throw e;
            }
        }
        ensemble.kill(victim);
        ensemble.release(victim, "");
        ensemble.start(victim);
    }

    // ---- the network

    private void separate(String name, Set<Integer> group) throws InterruptedException {
        Set<Integer> others = others(group);
        boolean reported = random.nextInt(3) == 0;
        count("partition: " + name + (reported ? ", reset" : ""));
        if (reported) {
            ensemble.network().refuse(group, others);
        } else {
            ensemble.network().silence(group, others);
            ensemble.network().silence(others, group);
        }
        pause(disturbedMillis());
    }

    private void isolateOneWay() throws InterruptedException {
        Set<Integer> victim = Set.of(random.nextBoolean() ? leaderOrAny() : any());
        boolean deaf = random.nextBoolean();
        count(deaf ? "partition: one way, deaf" : "partition: one way, mute");
        if (deaf) {
            ensemble.network().silence(others(victim), victim);
        } else {
            ensemble.network().silence(victim, others(victim));
        }
        pause(disturbedMillis());
    }

    private void delay() throws InterruptedException {
        count("delay");
        Set<Integer> group = group();
        long millis = 1L + random.nextInt((int) electionMillis / 2);
        ensemble.network().delay(group, others(group), millis);
        if (random.nextBoolean()) {
            ensemble.network().delay(others(group), group, millis);
        }
        pause(disturbedMillis());
    }

    private void cut() throws InterruptedException {
        count("connections cut");
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            Set<Integer> group = group();
            ensemble.network().cut(group, others(group));
            pause(random.nextInt(300));
        }
    }

    /** Resets all connections, and leaves new ones unanswered. */
    private void halfOpen() throws InterruptedException {
        count("connections half open");
        Set<Integer> group = Set.of(any());
        ensemble.network().silence(others(group), group);
        ensemble.network().silence(group, others(group));
        ensemble.network().cut(group, others(group));
        pause(disturbedMillis());
    }

    // ---- the disk

    private void fillDisk() throws Exception {
        SmallDisk disk = smallDisk;
        if (disk == null) {
            return;
        }
        boolean whole = random.nextBoolean();
        count(whole ? "disk full to the last byte" : "disk nearly full");
        disk.fill(whole ? 0 : random.nextInt(48) * MEBIBYTE);
        try {
            pause(disturbedMillis());
        } finally {
            disk.clear();
        }
        restartHalted(ensemble.size());
    }

    /** Restarts a member that halted because its disk failed, as an operator would. */
    private void restartHalted(int id) throws Exception {
        pause(2 * electionMillis);
        Optional<ProcessEnsemble.Status> status = ensemble.status(id);
        if (status.isEmpty() || status.get().role().equals("UNREACHABLE")) {
            count("restart of a member that had halted for its disk");
            ensemble.kill(id);
            ensemble.start(id);
        }
    }

    // ---- waiting

    /** A condition on the status of a member. */
    @FunctionalInterface
    interface Expectation {
        boolean isMet(ProcessEnsemble.Status status);
    }

    private void awaitStatus(int id, Expectation expectation, String complaint)
            throws InterruptedException, IOException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(HEAL_SECONDS);
        while (!ensemble.status(id).filter(expectation::isMet).isPresent()) {
            if (System.nanoTime() - limit > 0) {
                throw new NoProgressException("member " + id + " " + complaint + " within " + HEAL_SECONDS + " s; see "
                        + ensemble.log(id) + "; it says of itself " + ensemble.status(id));
            }
            pause(POLL_MILLIS);
        }
    }

    void awaitAllServe() throws InterruptedException, IOException {
        for (int id : ensemble.ids()) {
            awaitStatus(id, ProcessEnsemble.Status::serves, "does not serve");
        }
    }

    /** The ensemble does not serve although there is no fault. */
    static final class NoProgressException extends IOException {

        private static final long serialVersionUID = 1L;

        NoProgressException(String message) {
            super(message);
        }
    }
}
