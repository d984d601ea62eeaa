package io.quorate.port;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;

/** Requests of every kind, right and wrong, over a few paths so that they meet each other. */
final class RandomRequests {

    private static final String[] PATHS = {
        "/a", "/a", "/b", "/a/b", "/a/b", "/a/c", "/a/b/c", "/b/d", "/", "/\u00e9t\u00e9"
    };

    /** Nodes that exist from the beginning, and are read only: the port does not let clients change them. */
    private static final String[] PREDEFINED = {"/zookeeper", "/zookeeper/config", "/zookeeper/quota"};

    private static final String[] USERS = {"ann:secret", "bob:secret", "admin:secret"};

    /** The most requests that a client sends without waiting for a reply. */
    private static final int MOST_AT_ONCE = Integer.getInteger("port.batch", 6);

    private static final long TTL_MILLIS = 3_600_000;

    private final Random random;

    RandomRequests(Random random) {
        this.random = random;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    List<Sent> next() {
        if (random.nextInt(12) == 0) {
            // A server answers this at once, and judges requests that are under way by the former access list.
            return List.of(
                    random.nextInt(3) == 0 ? new Sent(OpCode.auth, new AuthPacket(0, "digest", user())) : permit());
        }
        List<Sent> requests = new ArrayList<>();
        int count = random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(MOST_AT_ONCE);
        for (int i = 0; i < count; i++) {
            requests.add(request());
        }
        return requests;
    }

    /** Returns the paths of the five kinds of watches that a client sets again. */
    List<List<String>> watched() {
        List<List<String>> all = new ArrayList<>();
        for (int kind = 0; kind < 5; kind++) {
            List<String> paths = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                paths.add(path());
            }
            all.add(paths);
        }
        return all;
    }

    private Sent request() {
        int kind = random.nextInt(24);
        String path = kind >= 15 && random.nextInt(12) == 0 ? PREDEFINED[random.nextInt(3)] : path();
        boolean watch = random.nextInt(3) == 0;
        return switch (kind) {
            case 0, 1, 2 -> new Sent(OpCode.create, new CreateRequest(path, data(), acl(), random.nextInt(4)));
            case 3, 4 -> new Sent(OpCode.create2, new CreateRequest(path, data(), acl(), random.nextInt(4)));
            case 5 ->
                new Sent(
                        OpCode.createTTL, new CreateTTLRequest(path, data(), acl(), 4 + random.nextInt(3), TTL_MILLIS));
            case 6, 7, 8 -> new Sent(OpCode.delete, new DeleteRequest(path, version()));
            case 9, 10 -> new Sent(OpCode.setData, new SetDataRequest(path, data(), version()));
            case 11, 12, 13 -> new Sent(OpCode.multi, multi());
            case 14 -> new Sent(OpCode.multiRead, multiRead());
            case 15, 16 -> new Sent(OpCode.getData, new GetDataRequest(path, watch));
            case 17 -> new Sent(OpCode.exists, new ExistsRequest(path, watch));
            case 18 -> new Sent(OpCode.getChildren, new GetChildrenRequest(path, watch));
            case 19 -> new Sent(OpCode.getChildren2, new GetChildren2Request(path, watch));
            case 20 -> new Sent(OpCode.addWatch, new AddWatchRequest(path, random.nextInt(2)));
            case 21 -> new Sent(OpCode.checkWatches, new CheckWatchesRequest(path, 1 + random.nextInt(5)));
            case 22 -> new Sent(OpCode.removeWatches, new RemoveWatchesRequest(path, 1 + random.nextInt(5)));
            default -> rare(path);
        };
    }

    private Sent permit() {
        String path = path();
        // The root stays open, because nothing could happen without it.
        return new Sent(
                OpCode.setACL, new SetACLRequest(path, path.equals("/") ? Ids.OPEN_ACL_UNSAFE : acl(), version()));
    }

    private byte[] user() {
        return USERS[random.nextInt(USERS.length)].getBytes(StandardCharsets.UTF_8);
    }

    /** Returns an access list, right or wrong. The last user can always mend what it bars. */
    private List<ACL> acl() {
        Id id = switch (random.nextInt(24)) {
            case 0 -> new Id("ip", "127.0.0.0/8");
            case 1 -> new Id("ip", "10.1.1.1");
            case 2, 3, 4 -> new Id("digest", digest(USERS[random.nextInt(USERS.length)]));
            case 5 -> Ids.AUTH_IDS;
            case 6 -> new Id("sasl", "ann");
            case 7 -> new Id("ip", "127.0.0.1/33");
            case 8 -> new Id("digest", "ann");
            default -> Ids.ANYONE_ID_UNSAFE;
        };
        if (id.equals(Ids.ANYONE_ID_UNSAFE) && random.nextInt(4) > 0) {
            return random.nextInt(40) == 0 ? List.of() : Ids.OPEN_ACL_UNSAFE;
        }
        ACL owner = new ACL(Perms.ALL, new Id("digest", digest(USERS[USERS.length - 1])));
        return List.of(new ACL(1 + random.nextInt(Perms.ALL), id), owner);
    }

    private static String digest(String user) {
        try {
            return DigestAuthenticationProvider.generateDigest(user);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-1", e);
        }
    }

    private Sent rare(String path) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Sent(OpCode.getACL, new GetACLRequest(path));
            case 2 -> new Sent(OpCode.whoAmI, null);
            case 3 -> new Sent(OpCode.getEphemerals, new GetEphemeralsRequest(path));
            case 4 -> new Sent(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path));
            default -> new Sent(OpCode.sync, new SyncRequest(path));
        };
    }

    private MultiOperationRecord multi() {
        List<Op> ops = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            String path = path();
            ops.add(
                    switch (random.nextInt(5)) {
                        case 0, 1 ->
                            Op.create(
                                    path, data(), acl(), CreateMode.fromFlag(random.nextInt(4), CreateMode.PERSISTENT));
                        case 2 -> Op.delete(path, version());
                        case 3 -> Op.setData(path, data(), version());
                        default -> Op.check(path, version());
                    });
        }
        return new MultiOperationRecord(ops);
    }

    private MultiOperationRecord multiRead() {
        List<Op> ops = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            ops.add(random.nextBoolean() ? Op.getData(path()) : Op.getChildren(path()));
        }
        return new MultiOperationRecord(ops);
    }

    private String path() {
        return PATHS[random.nextInt(PATHS.length)];
    }

    private int version() {
        return random.nextInt(3) == 0 ? random.nextInt(3) : -1;
    }

    private byte @Nullable [] data() {
        int kind = random.nextInt(8);
        return kind == 0 ? null : "x".repeat(kind - 1).getBytes(StandardCharsets.UTF_8);
    }
}
