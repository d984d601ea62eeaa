package io.quorate.embedded.directories;

import static io.quorate.embedded.directories.Ledger.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.embedded.AlertKind;
import io.quorate.embedded.ClusterRecovery;
import io.quorate.embedded.DataDirectoryException;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberSecurity;
import io.quorate.spi.BackendView.Role;
import io.quorate.support.FreePorts;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * An operator with members that connect over TCP, each as if it had its own machine. Each procedure ends with a cluster
 * in which all members vote, and checks its data through each of them.
 */
final class SeparateMembers implements AutoCloseable {

    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(400);
    static final int MOST_MEMBERS = 5;

    private static final int MAX_REFUSALS = 3;

    /**
     * The machine of a member.
     *
     * @param file the members that its configuration names
     */
    record Machine(int id, Path directory, Set<Integer> file) {}

    private final Path root;
    private final Random random;
    private final Ledger ledger;
    private final Map<Integer, String> addresses;
    private final Map<Integer, Machine> members = new TreeMap<>();
    private final Map<Integer, EnsembleMember> running = new TreeMap<>();
    private int machines;

    SeparateMembers(Path root, Random random) throws IOException {
        this.root = root;
        this.random = random;
        this.addresses = addresses(MOST_MEMBERS);
        this.ledger = new Ledger(root);
    }

    static Map<Integer, String> addresses(int count) throws IOException {
        Map<Integer, String> all = new TreeMap<>();
        for (int port : FreePorts.find(count)) {
            all.put(all.size() + 1, "127.0.0.1:" + port);
        }
        return all;
    }

    static MemberOptions.Builder options(int id, Map<Integer, String> file, Path directory) {
        Bytes key = Bytes.of("0123456789abcdef".repeat(2).getBytes(StandardCharsets.US_ASCII));
        return MemberOptions.builder("orders", id, file, directory, new MemberSecurity.SharedKey(key))
                .electionTimeout(ELECTION_TIMEOUT);
    }

    /** Returns the ids of the members in a random order. */
    List<Integer> members() {
        return shuffled(members.keySet());
    }

    // ---- the procedures of the guides

    /** Starts a new cluster. Each interruption restarts a random member at a random moment of that start. */
    void begin(int size, int interruptions) throws InterruptedException {
        found(size, interruptions);
        check();
    }

    private void found(int size, int interruptions) {
        Set<Integer> ids = new TreeSet<>(IntStream.rangeClosed(1, size).boxed().toList());
        ids.forEach(id -> members.put(id, newMachine(id, ids)));
        members().forEach(id -> start(machine(id), true));
        for (int i = 0; i < interruptions; i++) {
            // The members listen for half a second before they begin.
            RealTime.sleep(Duration.ofMillis(i == 0 ? random.nextInt(450, 750) : random.nextInt(100)), "a first start");
            int id = members().get(0);
            stop(id);
            start(machine(id), true);
        }
        awaitVotes();
    }

    void restartAll() throws InterruptedException {
        close();
        members().forEach(id -> start(machine(id), false));
        check();
    }

    /** Gives a member an empty directory, and keeps its configuration. Returns the old machine. */
    Machine replaceMachine(int id) throws InterruptedException {
        Machine old = machine(id);
        stop(id);
        startEmpty(id, old.file());
        check();
        return old;
    }

    /** Adds a member. The files of the others stay as they are. */
    void addMember() throws InterruptedException {
        EnsembleMember voter = member(members().get(0));
        int id = IntStream.rangeClosed(1, MOST_MEMBERS)
                .filter(free -> !members.containsKey(free))
                .min()
                .orElseThrow();
        Set<Integer> file = new TreeSet<>(members.keySet());
        file.add(id);
        startEmpty(id, file);
        voter.addMember(id, address(id), LIMIT);
        check();
    }

    void removeMember(int id) throws InterruptedException {
        members.remove(id);
        member(members().get(0)).removeMember(id, LIMIT);
        stop(id);
        check();
    }

    /**
     * Recovers the cluster from one member, and returns the lost machines.
     *
     * @param othersRejoin whether the others rejoin with empty directories. Otherwise the operator removes them, also
     *     from the survivor's file
     */
    List<Machine> recoverFrom(int survivor, boolean othersRejoin) throws InterruptedException {
        close();
        List<Machine> lost =
                members.values().stream().filter(each -> each.id() != survivor).toList();
        FileAdvice.recover(machine(survivor).directory());
        start(machine(survivor), false);
        await(() -> member(survivor).isReady());
        for (Machine each : lost) {
            if (othersRejoin) {
                // An empty member learns of the survivor only from its file.
                Set<Integer> file = new TreeSet<>(each.file());
                file.add(survivor);
                startEmpty(each.id(), file);
            } else {
                members.remove(each.id());
                member(survivor).removeMember(each.id(), LIMIT);
            }
        }
        if (!othersRejoin) {
            correctFile(survivor);
        }
        check();
        return lost;
    }

    /** Loses all machines, and restores a backup into a new cluster of three. Returns the lost machines. */
    List<Machine> rebuildFromABackup() throws IOException, InterruptedException {
        ledger.backUp(member(members().get(0)).backend());
        check();
        close();
        List<Machine> lost = List.copyOf(members.values());
        members.clear();
        found(3, 0);
        ledger.restore(member(1).backend());
        check();
        return lost;
    }

    // ---- missing and damaged files

    /** Harms the directory of a member, and then follows each refusal and each alert of that member. */
    void repair(int id, FileAdvice.Damage damage) throws IOException, InterruptedException {
        stop(id);
        Optional<Path> other = members().stream()
                .filter(each -> each != id)
                .map(each -> machine(each).directory())
                .findFirst();
        FileAdvice advice = new FileAdvice(machine(id).directory(), other);
        damage.applyTo(machine(id).directory(), id);
        for (int refusals = 0; ; refusals++) {
            Optional<String> complaint = startAndAwaitVote(id);
            if (complaint.isEmpty()) {
                break;
            }
            assertThat(refusals)
                    .as("the way out of %s has failed: %s", damage, complaint)
                    .isLessThan(MAX_REFUSALS);
            stop(id);
            advice.follow(complaint.get());
        }
        check();
    }

    /** Returns what a member says if it cannot take part. */
    private Optional<String> startAndAwaitVote(int id) {
        try {
            start(machine(id), false);
        } catch (DataDirectoryException | BackendUnavailableException refusal) {
            return Optional.of(String.valueOf(refusal.getMessage()));
        }
        Supplier<Optional<String>> complaint = () -> member(id)
                .status()
                .failure()
                .or(() -> member(id).status().alert().filter(alert -> alert.contains("the file identity")));
        await(() ->
                complaint.get().isPresent() || asksForItsFile(id) || member(id).isReady());
        return complaint.get();
    }

    // ---- old machines return

    /**
     * Starts a lost cluster of one voter as member 3 beside the new cluster, and then gives up the old one. Both serve,
     * so the alert must be urgent. It must end when the old machine stops.
     */
    void bringBackBesideMember1(Machine old) throws InterruptedException {
        stop(old.id());
        start(old, false);
        assertThat(member(old.id()).awaitServing(LIMIT)).isTrue();
        stop(1);
        start(machine(1), false);
        await(() -> member(1).status().alerts().toString().contains("TWO CLUSTERS"));

        stop(old.id());
        members.remove(old.id());
        member(1).removeMember(old.id(), LIMIT);
        await(() -> running.values().stream()
                .allMatch(each -> each.status().alerts().isEmpty()));
        check();
    }

    /** Gives up the present cluster, because one machine of a lost cluster has the wanted data. */
    void returnTo(Machine old, long value) throws InterruptedException {
        close();
        members.put(old.id(), old);
        ledger.expect(value);
        recoverFrom(old.id(), true);
    }

    long lastWrite() {
        return ledger.value();
    }

    /** Starts machines from before a recovery. They must halt, and say what to do. The survivor keeps running. */
    void bringBackOutdated(List<Machine> machines) throws InterruptedException {
        machines.forEach(old -> stop(old.id()));
        List<String> failures = new ArrayList<>();
        machines.forEach(old -> tryStart(old).ifPresent(failures::add));
        for (Machine old : machines) {
            if (running.containsKey(old.id())) {
                await(() -> member(old.id()).status().failure().isPresent());
                failures.add(member(old.id()).status().failure().orElseThrow());
            }
        }
        assertThat(failures).allMatch(failure -> failure.contains("Move the directory away"));
        resume(machines);
    }

    /** Starts a machine. Returns the reason if it halts before its start is complete. */
    private Optional<String> tryStart(Machine machine) {
        try {
            start(machine, false);
            return Optional.empty();
        } catch (BackendUnavailableException e) {
            return Optional.of(e.toString());
        }
    }

    /** Starts a machine that has been replaced, in the place of its successor. It must not get a vote. */
    void bringBackReplaced(Machine old) throws InterruptedException {
        stop(old.id());
        if (tryStart(old).isEmpty()) {
            await(() -> member(old.id()).status().failure().isPresent()
                    || member(old.id()).status().alerts().containsKey(AlertKind.EXCLUDED));
        }
        resume(List.of(old));
    }

    /**
     * Starts one machine of a lost cluster in the place of a member. All start at once, so that the old one could win
     * the election. Both sides must raise an alert and keep their data, and the majority must serve.
     */
    void bringBackOfOtherCluster(Machine old) throws InterruptedException {
        long revision = revisionOf(old);
        close();
        start(old, false);
        List<Integer> others = members().stream().filter(id -> id != old.id()).toList();
        others.forEach(id -> start(machine(id), false));
        await(() -> others.stream().allMatch(id -> member(id).status().role() != Role.LOOKING));
        ledger.use(member(others.get(0)).backend());

        await(() -> others.stream().anyMatch(id -> namesOtherCluster(id, old.id()))
                && others.stream().anyMatch(id -> namesOtherCluster(old.id(), id)));
        assertThat(member(old.id()).awaitServing(Duration.ZERO))
                .as("two clusters serve")
                .isFalse();
        assertThat(alerts()).doesNotContain("delete", "away");
        resume(List.of(old));
        assertThat(revisionOf(old)).as("the data of the old cluster").isEqualTo(revision);
    }

    private boolean namesOtherCluster(int id, int other) {
        return member(id).status().alerts().values().stream()
                .anyMatch(alert -> alert.matches("(?s).*member " + other + "\\b[^;]*belongs to another cluster.*"));
    }

    private static long revisionOf(Machine stopped) {
        try (ClusterRecovery look = ClusterRecovery.open(stopped.directory())) {
            return look.revision();
        }
    }

    /** Stops old machines, and starts the members that they have displaced. */
    private void resume(List<Machine> machines) throws InterruptedException {
        machines.forEach(old -> stop(old.id()));
        machines.stream().map(Machine::id).filter(members::containsKey).forEach(id -> start(machine(id), false));
        check();
    }

    // ---- checks

    private void check() throws InterruptedException {
        awaitVotes();
        for (int id : members()) {
            ledger.use(member(id).backend());
        }
        // A recovery may lose the writes that its survivor lacks, so each member gets all of them.
        long applied = running.values().stream()
                .mapToLong(each -> each.status().applied())
                .max()
                .orElseThrow();
        await(() -> running.values().stream().allMatch(each -> each.status().applied() >= applied));
    }

    /** Waits until all members vote. The operator corrects a member's file if an alert asks for that. */
    private void awaitVotes() {
        await(() -> {
            members().stream().filter(this::asksForItsFile).forEach(this::correctFile);
            return members().stream().allMatch(this::votes);
        });
    }

    private boolean asksForItsFile(int id) {
        String alerts = member(id).status().alerts().toString();
        return !machine(id).file().containsAll(members.keySet())
                && (alerts.contains("name all present members") || alerts.contains("add them to its configuration"));
    }

    private void correctFile(int id) {
        stop(id);
        members.put(id, new Machine(id, machine(id).directory(), Set.copyOf(members.keySet())));
        start(machine(id), false);
    }

    private boolean votes(int id) {
        EnsembleMember member = member(id);
        assertThat(member.status().failure()).as("the failure of member %s", id).isEmpty();
        return member.isReady()
                && !member.status().alerts().containsKey(AlertKind.NO_VOTE)
                && member.describe().members().stream()
                        .anyMatch(row -> row.name().equals("member-" + id) && row.voter());
    }

    private void await(BooleanSupplier condition) {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(LIMIT)
                    .until(condition::getAsBoolean);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("the members are stuck: " + members.values() + "\n" + alerts(), e);
        }
    }

    private String alerts() {
        return String.join(
                "\n",
                running.values().stream().map(each -> each.status().toString()).toList());
    }

    // ---- machines

    private Machine newMachine(int id, Set<Integer> file) {
        return new Machine(id, root.resolve("machine-" + ++machines), file);
    }

    private void startEmpty(int id, Set<Integer> file) {
        members.put(id, newMachine(id, file));
        start(machine(id), false);
    }

    private void start(Machine machine, boolean bootstrap) {
        Map<Integer, String> file = new TreeMap<>(addresses);
        file.keySet().retainAll(machine.file());
        MemberOptions options = options(machine.id(), file, machine.directory())
                .bootstrap(bootstrap)
                .build();
        running.put(machine.id(), EnsembleMember.of(options).start());
    }

    private void stop(int id) {
        EnsembleMember member = running.remove(id);
        if (member != null) {
            member.close();
        }
    }

    private Machine machine(int id) {
        return requireNonNull(members.get(id));
    }

    private EnsembleMember member(int id) {
        return requireNonNull(running.get(id));
    }

    private String address(int id) {
        return requireNonNull(addresses.get(id));
    }

    private List<Integer> shuffled(Collection<Integer> ids) {
        List<Integer> list = new ArrayList<>(ids);
        Collections.shuffle(list, random);
        return list;
    }

    /** Stops all members. */
    @Override
    public void close() {
        shuffled(running.keySet()).forEach(this::stop);
    }
}
