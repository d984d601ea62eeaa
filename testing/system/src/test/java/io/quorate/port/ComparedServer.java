package io.quorate.port;

import io.quorate.port.RawConnection.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/**
 * One of two servers that get the same requests. Its replies and events are described in words that do not depend on
 * its times and ids: a transaction is called by the step that caused it, a session by its number.
 */
final class ComparedServer implements AutoCloseable {

    private final String address;
    private final List<RawConnection> clients = new ArrayList<>();
    private final List<List<String>> words = new ArrayList<>();
    private final Map<Long, String> transactions = new HashMap<>();
    private final Map<Long, String> sessions = new HashMap<>();
    private final List<Runnable> pending = new ArrayList<>();
    private final List<String> ends = new ArrayList<>();
    private final List<Long> seenAt = new ArrayList<>();
    private long seen;

    ComparedServer(String address) {
        this.address = address;
        transactions.put(0L, "0");
        transactions.put(-1L, "none");
        sessions.put(0L, "none");
    }

    void open(int client) throws IOException {
        RawConnection connection = RawConnection.open(address);
        while (clients.size() <= client) {
            clients.add(connection);
            words.add(new ArrayList<>());
        }
        clients.set(client, connection);
        sessions.put(connection.session.getSessionId(), "session " + sessions.size());
    }

    /** Ends a session and opens another one. */
    void replace(int client, int step) throws IOException {
        run(client, step, List.of(new Sent(OpCode.closeSession, null)));
        ends.add("0 -> 0 at step " + step + ".0 ");
        clients.get(client).close();
        open(client);
    }

    /** Sends requests without waiting for the reply in between, and notes what comes back. */
    void run(int client, int step, List<Sent> requests) throws IOException {
        RawConnection connection = clients.get(client);
        Map<Integer, Integer> types = new HashMap<>();
        int last = 0;
        for (Sent request : requests) {
            last = connection.send(request.type(), request.body());
            types.put(last, request.type());
        }
        int reply = 0;
        for (Packet packet : connection.receiveUntil(last)) {
            Integer type = types.get(packet.header().getXid());
            if (type != null && isWrite(type)) {
                transactions.putIfAbsent(packet.header().getZxid(), "step " + step + "." + reply);
            }
            reply += type == null ? 0 : 1;
            note(client, type == null ? 0 : type, packet);
        }
    }

    private static boolean isWrite(int type) {
        return switch (type) {
            case OpCode.create,
                    OpCode.create2,
                    OpCode.createTTL,
                    OpCode.delete,
                    OpCode.setData,
                    OpCode.setACL,
                    OpCode.multi,
                    OpCode.closeSession -> true;
            default -> false;
        };
    }

    /**
     * Breaks a connection, resumes its session, and sets watches.
     *
     * @param look what the client has seen last: the state when {@link #received} was called for the time with this
     *     number
     * @param paths the paths of the five kinds of watches
     */
    void resume(int client, int step, int look, List<List<String>> paths) throws IOException {
        RawConnection old = clients.get(client);
        collectEvents(client);
        old.close();
        clients.set(client, new RawConnection(address, seen, old.session.getSessionId(), old.session.getPasswd()));
        SetWatches2 watches =
                new SetWatches2(seenAt.get(look), paths.get(0), paths.get(1), paths.get(2), paths.get(3), paths.get(4));
        run(client, step, List.of(new Sent(OpCode.setWatches2, watches)));
    }

    private void collectEvents(int client) throws IOException {
        for (Packet packet : clients.get(client).events()) {
            note(client, 0, packet);
        }
    }

    private void note(int client, int type, Packet packet) {
        seen = Math.max(seen, packet.header().getZxid());
        // A transaction has no name yet when its event arrives.
        pending.add(() -> words.get(client).add(describe(type, packet)));
    }

    /** Returns what each client has received since the last call. */
    List<List<String>> received() throws IOException {
        for (int client = 0; client < clients.size(); client++) {
            collectEvents(client);
        }
        seenAt.add(seen);
        pending.forEach(Runnable::run);
        pending.clear();
        List<List<String>> all = new ArrayList<>();
        words.forEach(each -> {
            sortEndsOfSessions(each);
            all.add(List.copyOf(each));
            each.clear();
        });
        return all;
    }

    /** The nodes that a session owned are deleted in any order. */
    private void sortEndsOfSessions(List<String> words) {
        for (String end : ends) {
            int from = 0;
            while (from < words.size() && !words.get(from).startsWith(end)) {
                from++;
            }
            int to = from;
            while (to < words.size() && words.get(to).startsWith(end)) {
                to++;
            }
            Collections.sort(words.subList(from, to));
        }
    }

    private String describe(int type, Packet packet) {
        int error = packet.header().getErr();
        try {
            String body = error == 0 ? body(type, packet.body().duplicate()) : "";
            String event = type == 0 ? " at " + transaction(packet.header().getZxid()) : "";
            return type + " -> " + error + event + " " + body;
        } catch (IOException e) {
            return type + " -> " + error + " unreadable: " + e + " in "
                    + packet.body().remaining() + " bytes";
        }
    }

    private String body(int type, ByteBuffer body) throws IOException {
        String text = switch (type) {
            case 0 -> read(new WatcherEvent(), body).toString();
            case OpCode.create -> read(new CreateResponse(), body).getPath();
            case OpCode.create2, OpCode.createTTL, OpCode.createContainer -> {
                Create2Response response = read(new Create2Response(), body);
                yield response.getPath() + " " + stat(response.getStat());
            }
            case OpCode.setData -> stat(read(new SetDataResponse(), body).getStat());
            case OpCode.exists -> stat(read(new ExistsResponse(), body).getStat());
            case OpCode.getData -> {
                GetDataResponse response = read(new GetDataResponse(), body);
                yield data(response.getData()) + " " + stat(response.getStat());
            }
            case OpCode.getChildren ->
                sorted(read(new GetChildrenResponse(), body).getChildren());
            case OpCode.getChildren2 -> {
                GetChildren2Response response = read(new GetChildren2Response(), body);
                yield sorted(response.getChildren()) + " " + stat(response.getStat());
            }
            case OpCode.getACL -> {
                GetACLResponse response = read(new GetACLResponse(), body);
                // The identities that a client has proven are in any order.
                yield sorted(response.getAcl().stream().map(String::valueOf).toList()) + " " + stat(response.getStat());
            }
            case OpCode.setACL -> stat(read(new SetACLResponse(), body).getStat());
            case OpCode.whoAmI ->
                sorted(read(new WhoAmIResponse(), body).getClientInfo().stream()
                        .map(String::valueOf)
                        .toList());
            case OpCode.sync -> read(new SyncResponse(), body).getPath();
            case OpCode.getEphemerals ->
                sorted(read(new GetEphemeralsResponse(), body).getEphemerals());
            case OpCode.getAllChildrenNumber ->
                "" + read(new GetAllChildrenNumberResponse(), body).getTotalNumber();
            case OpCode.addWatch -> "" + read(new ErrorResponse(), body).getErr();
            case OpCode.multi, OpCode.multiRead -> results(read(new MultiResponse(), body));
            default -> "";
        };
        return body.hasRemaining() ? text + " and " + body.remaining() + " bytes" : text;
    }

    private static <T extends Record> T read(T record, ByteBuffer body) throws IOException {
        RawConnection.read(record, body);
        return record;
    }

    private String results(MultiResponse response) {
        List<String> texts = new ArrayList<>();
        for (OpResult result : response) {
            switch (result) {
                case OpResult.CreateResult create -> {
                    Stat stat = create.getStat();
                    texts.add(result.getType() + " " + create.getPath() + " " + (stat == null ? "" : stat(stat)));
                }
                case OpResult.SetDataResult set -> texts.add("set " + stat(set.getStat()));
                case OpResult.ErrorResult error -> texts.add("error " + error.getErr());
                case OpResult.GetDataResult get -> texts.add(data(get.getData()) + " " + stat(get.getStat()));
                case OpResult.GetChildrenResult get -> texts.add(sorted(get.getChildren()));
                default -> texts.add("type " + result.getType());
            }
        }
        return texts.toString();
    }

    private static String data(byte[] data) {
        return data == null ? "null" : new String(data, java.nio.charset.StandardCharsets.UTF_8);
    }

    private static String sorted(List<String> names) {
        List<String> copy = new ArrayList<>(names);
        Collections.sort(copy);
        return copy.toString();
    }

    private String transaction(long zxid) {
        return transactions.getOrDefault(zxid, "an unknown transaction");
    }

    private String stat(Stat stat) {
        return "[created " + transaction(stat.getCzxid())
                + ", modified " + transaction(stat.getMzxid())
                + ", children " + transaction(stat.getPzxid())
                + ", versions " + stat.getVersion() + " " + stat.getCversion() + " " + stat.getAversion()
                + ", owner " + sessions.getOrDefault(stat.getEphemeralOwner(), "unknown " + stat.getEphemeralOwner())
                + ", " + stat.getDataLength() + " bytes, " + stat.getNumChildren() + " children"
                + (stat.getCtime() == 0 ? "]" : ", dated]");
    }

    @Override
    public void close() throws IOException {
        for (RawConnection client : clients) {
            client.close();
        }
    }
}
