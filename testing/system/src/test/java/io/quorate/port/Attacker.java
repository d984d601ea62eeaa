package io.quorate.port;

import static io.quorate.port.HostileConnection.frame;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;

/** Generates hostile traffic from 127.0.0.2 to 127.0.0.9. The seed decides the addresses, the sizes and the bytes. */
final class Attacker implements AutoCloseable {

    /** The kinds of attack. */
    enum Attack {
        CHECKS_OF_A_LONG_ACCESS_LIST,
        WATCHER_THAT_DOES_NOT_READ,
        UNREAD_REPLIES,
        INCOMPLETE_FRAMES,
        WATCHES,
        TINY_FRAMES,
        GROWING_ACCESS_LISTS,
        EXPENSIVE_READS,
        LARGE_WRITES,
        EVENTS_FOR_MANY_WATCHERS,
        WORDS_AND_GARBAGE,
        FULL_STATE,
        SESSIONS
    }

    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static final byte[] LARGE = new byte[1_000_000];
    private static final String LONG_PATH = "/hostile/" + "n".repeat(240);

    private final Random random;
    private final List<InetSocketAddress> members;
    private final Selector selector = Selector.open();
    private final List<HostileConnection> connections = new ArrayList<>();

    Attacker(Random random, List<InetSocketAddress> members) throws IOException {
        this.random = random;
        this.members = members;
    }

    /** Creates the nodes that the attacks use. */
    void prepare() throws IOException {
        List<ACL> grants = new ArrayList<>();
        for (int i = 0; i < 999; i++) {
            grants.add(new ACL(ZooDefs.Perms.ALL, new Id("ip", "10.0." + i / 250 + "." + i % 250)));
        }
        grants.add(new ACL(ZooDefs.Perms.ALL, new Id("ip", "127.0.0.0/8")));
        HostileConnection connection = session();
        for (CreateRequest create : List.of(
                new CreateRequest("/hostile", LARGE, OPEN, 0),
                new CreateRequest("/a", null, grants, 0),
                new CreateRequest(LONG_PATH, null, OPEN, 0))) {
            assertThat(connection.call(OpCode.create, create)).hasValue(0);
        }
        // The names descend, and the parent has a large value.
        assertThat(connection.call(
                        OpCode.multi,
                        multi(15_000, i -> Op.create("/hostile/" + (99_999 - i), null, OPEN, CreateMode.PERSISTENT))))
                .hasValue(0);
    }

    /** Runs an attack. Its connections stay open until {@link #retreat}. */
    void run(Attack attack) throws IOException {
        switch (attack) {
            case CHECKS_OF_A_LONG_ACCESS_LIST ->
                assertThat(session().call(OpCode.multi, multi(50_000, i -> Op.check("/a", -1))))
                        .hasValue(0);
            case WATCHER_THAT_DOES_NOT_READ -> {
                // The watcher sends nothing. Its session must last until the events reach the limit, on any machine.
                watch(session(60_000));
                fireEvents(80);
            }
            case UNREAD_REPLIES -> flood(60, frame(OpCode.getData, new GetDataRequest("/hostile", false)), 12);
            case INCOMPLETE_FRAMES ->
                flood(280, ByteBuffer.allocate(1_000_000).putInt(0, 1_040_000).array(), 1);
            case WATCHES -> setWatches();
            case TINY_FRAMES ->
                flood(
                        100,
                        ByteBuffer.allocate(12)
                                .putInt(8)
                                .putInt(-2)
                                .putInt(OpCode.ping)
                                .array(),
                        20_000);
            case GROWING_ACCESS_LISTS -> growAccessLists();
            case EXPENSIVE_READS -> readExpensively();
            case LARGE_WRITES -> flood(40, frame(OpCode.setData, new SetDataRequest("/hostile", LARGE, -1)), 3);
            case EVENTS_FOR_MANY_WATCHERS -> {
                for (int i = 0; i < 300; i++) {
                    watch(session());
                }
                fireEvents(1);
            }
            case WORDS_AND_GARBAGE -> sendWordsAndGarbage();
            case FULL_STATE -> fillState();
            case SESSIONS -> openSessions();
        }
    }

    private HostileConnection connect(String from) throws IOException {
        HostileConnection connection =
                new HostileConnection(from, members.get(random.nextInt(members.size())), selector);
        connections.add(connection);
        return connection;
    }

    private String address() {
        return "127.0.0." + (2 + random.nextInt(8));
    }

    private HostileConnection session() throws IOException {
        return session(5_000);
    }

    private HostileConnection session(int timeoutMillis) throws IOException {
        HostileConnection connection = connect(address());
        connection.openSession(timeoutMillis);
        return connection;
    }

    private static MultiOperationRecord multi(int count, IntFunction<Op> op) {
        return new MultiOperationRecord(IntStream.range(0, count).mapToObj(op).toList());
    }

    private void flood(int leastConnections, byte[] bytes, int times) throws IOException {
        List<HostileConnection> senders = new ArrayList<>();
        for (int i = leastConnections + random.nextInt(1 + leastConnections / 4); i > 0; i--) {
            senders.add(session());
        }
        senders.forEach(sender -> sender.send(bytes, times));
    }

    private static void watch(HostileConnection watcher) throws IOException {
        watcher.call(OpCode.addWatch, new AddWatchRequest("/hostile", 1));
    }

    private void fireEvents(int times) throws IOException {
        HostileConnection writer = session();
        MultiOperationRecord updates = multi(3_000, i -> Op.setData(LONG_PATH, null, -1));
        for (int i = 0; i < times; i++) {
            writer.call(OpCode.multi, updates);
        }
    }

    private void setWatches() throws IOException {
        for (int i = 0; i < 8; i++) {
            List<String> paths = random.ints(70_000, 0, 100_000_000)
                    .mapToObj(number -> "/" + number)
                    .toList();
            session().call(OpCode.setWatches2, new SetWatches2(0, List.of(), List.of(), List.of(), paths, List.of()));
        }
    }

    private void growAccessLists() throws IOException {
        HostileConnection connection = session();
        for (int i = 0; i < 19; i++) {
            byte[] credentials = (i + "u".repeat(900) + ":secret").getBytes(StandardCharsets.UTF_8);
            connection.call(OpCode.auth, new AuthPacket(0, "digest", credentials));
        }
        List<ACL> grants = new ArrayList<>();
        IntStream.rangeClosed(1, 50).forEach(permissions -> grants.add(new ACL(permissions, new Id("auth", ""))));
        connection.call(OpCode.multi, multi(1_000, i -> Op.create("/g" + i, null, grants, CreateMode.EPHEMERAL)));
    }

    private void readExpensively() throws IOException {
        flood(10, frame(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest("/")), 5_000);
        flood(10, frame(OpCode.getChildren, new GetChildrenRequest("/hostile", true)), 1_000);
        flood(4, frame(OpCode.getEphemerals, new GetEphemeralsRequest("/")), 1_000);
        flood(4, frame(OpCode.multiRead, multi(40_000, i -> Op.getChildren("/hostile"))), 1);
        flood(4, frame(OpCode.multiRead, multi(50_000, i -> Op.getData("/a"))), 1);
    }

    private void sendWordsAndGarbage() throws IOException {
        List<String> words = List.of("dump", "cons", "stat", "wchs", "mntr");
        for (int i = 0; i < 100; i++) {
            connect(address()).send(words.get(random.nextInt(words.size())).getBytes(StandardCharsets.UTF_8), 1);
            byte[] garbage = new byte[12 + random.nextInt(200)];
            random.nextBytes(garbage);
            ByteBuffer.wrap(garbage).putInt(garbage.length - 4).putInt(1).putInt(random.nextInt(25));
            session().send(garbage, 1 + random.nextInt(3));
        }
    }

    /** Fills the state with ephemeral nodes, down to the last few bytes. */
    private void fillState() throws IOException {
        HostileConnection connection = session();
        for (int size = LARGE.length; size > 0; size /= 10) {
            CreateRequest create =
                    new CreateRequest("/hostile/f", new byte[size], OPEN, CreateMode.EPHEMERAL_SEQUENTIAL.toFlag());
            int error = 0;
            while (error == 0) {
                error = connection.call(OpCode.create, create).orElse(-1);
            }
        }
    }

    private void openSessions() throws IOException {
        String from = address();
        boolean granted = true;
        for (int i = 0; granted && i < 20_000; i++) {
            granted = connect(from).openSession(10_000);
        }
    }

    /** Closes the connections in a random order. Their sessions stay until they expire. */
    void retreat() throws IOException {
        Collections.shuffle(connections, random);
        for (HostileConnection connection : connections) {
            connection.close();
        }
        connections.clear();
        selector.selectNow();
    }

    @Override
    public void close() throws IOException {
        retreat();
        selector.close();
    }
}
