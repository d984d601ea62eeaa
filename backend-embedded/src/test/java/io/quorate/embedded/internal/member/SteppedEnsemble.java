package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.transport.InMemoryNetwork;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Members with real stores on simulated disks, and one session. The test's thread runs all of them, tick by tick. */
public final class SteppedEnsemble {

    /** Stands for a mebibyte: the limits of the log are those of production, divided by 256. */
    static final int UNIT = 4 << 10;

    static final LogLimits LIMITS = new LogLimits(64 * UNIT, UNIT, 1 << 20, 3, 64 * UNIT);

    private static final int MAX_TICKS = 1_000;

    /** The place of one member. Its fields take effect at the next start. */
    static final class Node implements DurableStore.Runner {
        SimulatedDisk disk = new SimulatedDisk();
        long heapBytes = 1L << 30;

        /** The newest format that the member knows. */
        int format = ZabConfig.NEWEST_FORMAT;

        /** How many tasks of the store run in each tick, at most. */
        int iterationsPerTick = Integer.MAX_VALUE;

        private final ArrayDeque<Runnable> beside = new ArrayDeque<>();

        @Override
        public void begin(DurableStore store) {}

        @Override
        public void beside(Runnable work) {
            beside.add(work);
        }

        @Override
        public void awaitBeside() {
            while (!beside.isEmpty()) {
                beside.remove().run();
            }
        }
    }

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Map<Integer, DurableStore> stores = new TreeMap<>();
    private final Map<Integer, Integer> iterations = new TreeMap<>();
    private final Set<Integer> paused = new HashSet<>();
    private final List<Integer> ids;
    private final EnsembleDirectory directory;
    private long nanos;
    private long session;
    private long operation;

    public SteppedEnsemble(int size) {
        ids = IntStream.rangeClosed(1, size).boxed().toList();
        ids.forEach(id -> nodes.put(id, new Node()));
        SimulatedDisk common = new SimulatedDisk();
        EnsembleDisks disks = new EnsembleDisks() {
            @Override
            public Disk ensemble() {
                return common;
            }

            @Override
            public Disk member(int id) {
                return node(id).disk;
            }

            @Override
            public LogLimits limits() {
                return LIMITS;
            }
        };
        directory = new EnsembleDirectory(disks, size, () -> new UUID(1, 2), () -> true);
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    public Member member(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    /** Returns the transport of a peer that the test plays itself. */
    Transport impersonate(int id) {
        Transport transport = network.endpoint(id);
        transport.open(() -> {});
        return transport;
    }

    /** Starts all members, of which the last one leads, and opens the session. */
    public SteppedEnsemble start() {
        ids.forEach(this::start);
        until(() -> members.values().stream().allMatch(Member::isServing));
        Request open = new Request.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 10_000, "test");
        member(1).requireServing().control(open, (index, result) -> session = index);
        until(() -> session != 0);
        return this;
    }

    public void start(int id) {
        DurableStore store = new DurableStore(
                new DurableRecovery(directory, id, () -> nanos + 1, node(id).format),
                new DiskWatch(id, Long.MAX_VALUE / 4, () -> nanos),
                node(id));
        MemberSettings settings = TestSettings.of(id, ids, 50_000, 16 * UNIT, node(id).heapBytes, node(id).format);
        Member member = new Member(settings, network.endpoint(id), store, () -> {});
        stores.put(id, store);
        members.put(id, member);
        member.start();
    }

    public void stop(int id) {
        member(id).kill();
        until(member(id)::isReleased);
        members.remove(id);
        stores.remove(id);
    }

    void restart(int id) {
        stop(id);
        start(id);
    }

    /** Leaves a member out of all ticks until it resumes. Its messages wait. */
    public void pause(int id) {
        paused.add(id);
    }

    public void resume(int id) {
        paused.remove(id);
    }

    /** Lets files of other programs take all but so many bytes of a member's volume. */
    void leaveFree(int id, long bytes) {
        node(id).disk.limitTo(node(id).disk.used() + bytes);
    }

    /** Asks for a change of the members, and ticks until the asking member has applied it. */
    public void change(int through, MemberChange.Kind kind, int id) {
        MemberChange change = new MemberChange(kind, id, "", "");
        member(through).requireServing().changeMembers(change, reason -> {});
        until(() -> change.isBegunIn(member(through).members()));
    }

    // ---- time

    public void tick() {
        nanos += TimeUnit.MILLISECONDS.toNanos(100);
        iterations.clear();
        stores.values().forEach(DurableStore::perform);
        List<Integer> running =
                members.keySet().stream().filter(id -> !paused.contains(id)).toList();
        running.forEach(id -> member(id).tick());
        boolean worked = true;
        while (worked) {
            worked = false;
            for (int id : running) {
                worked |= member(id).runOnce();
                worked |= member(id).runInBackground();
                worked |= runStore(id);
            }
        }
    }

    private boolean runStore(int id) {
        DurableStore store = Objects.requireNonNull(stores.get(id));
        try {
            if (iterations.getOrDefault(id, 0) >= node(id).iterationsPerTick || !store.take(0)) {
                return false;
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        iterations.merge(id, 1, Integer::sum);
        store.perform();
        node(id).awaitBeside();
        return true;
    }

    void ticks(int count) {
        for (int i = 0; i < count; i++) {
            tick();
        }
    }

    /** Ticks until a condition holds, and returns the number of ticks. */
    public int until(BooleanSupplier condition) {
        int ticks = 0;
        for (; !condition.getAsBoolean(); ticks++) {
            assertThat(ticks)
                    .as(() -> members.values().stream()
                            .map(member -> member + " " + member.alerts().all() + " "
                                    + node(member.id()).disk.list())
                            .toList()
                            .toString())
                    .isLessThan(MAX_TICKS);
            tick();
        }
        return ticks;
    }

    // ---- the session

    boolean takesWrites(int id) {
        return member(id).isServing() && !member(id).sessionService().refusesWrites();
    }

    /** Sends a commit through a member, whether or not it refuses writes, and does not wait. */
    void submit(int through, Commit commit) {
        until(member(through)::isServing);
        operation++;
        member(through).requireServing().submit(new Request.Write(session, operation, operation - 1, commit));
    }

    private void commit(int through, Commit commit) {
        submit(through, commit);
        until(() -> member(through).state().answer(session, operation).isPresent());
    }

    static Key key(int entry) {
        return Key.of("/e" + entry);
    }

    boolean has(int id, int entry) {
        return member(id).state().get(key(entry)).isPresent();
    }

    /** Creates or overwrites an entry. */
    void write(int through, int entry, int bytes) {
        Bytes value = Bytes.of(new byte[bytes]);
        Commit.Builder commit = Commit.builder();
        commit(
                through,
                (has(through, entry) ? commit.update(key(entry), value) : commit.create(key(entry), value)).build());
        assertThat(has(through, entry)).isTrue();
    }

    void writeAll(int through, int entries, int bytes) {
        for (int entry = 0; entry < entries; entry++) {
            write(through, entry, bytes);
        }
    }

    void deleteAll(int through, int entries) {
        for (int entry = 0; entry < entries; entry++) {
            commit(through, Commit.builder().delete(key(entry)).build());
            assertThat(has(through, entry)).isFalse();
        }
    }
}
