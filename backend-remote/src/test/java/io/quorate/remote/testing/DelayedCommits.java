package io.quorate.remote.testing;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;

/** Keeps a leader from applying commits, until one of its own clients writes. It delays nothing after that. */
final class DelayedCommits extends CommitProcessor {

    private final CommitProcessor original;
    private final List<Request> delayed = new ArrayList<>();
    private boolean isOver;

    private DelayedCommits(CommitProcessor original) {
        super(original, "delayed", false, null);
        this.original = original;
    }

    static void installIn(ZooKeeperServer leader) throws ReflectiveOperationException {
        Field field = LeaderZooKeeperServer.class.getDeclaredField("commitProcessor");
        field.setAccessible(true);
        // The leader reads the field under this lock.
        synchronized (((LeaderZooKeeperServer) leader).getLeader()) {
            field.set(leader, new DelayedCommits((CommitProcessor) field.get(leader)));
        }
    }

    @Override
    public synchronized void commit(Request request) {
        delayed.add(request);
        // A request that a follower has forwarded has no connection.
        isOver |= request.cnxn != null;
        if (isOver) {
            delayed.forEach(original::commit);
            delayed.clear();
        }
    }
}
