package io.quorate.remote.internal.operation;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.Read;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;

/** Reads one entry for {@code Session.get}, in one request. Confined to the event loop. */
public final class GetOperation extends ReadOperation<Optional<Entry>> {

    private final Key key;
    private final String path;

    public GetOperation(SessionContext context, Key key, Read mode) {
        super(context, mode);
        this.key = key;
        this.path = context.paths().path(key);
    }

    @Override
    public Set<String> reads() {
        return Set.of(path);
    }

    @Override
    String node() {
        return path;
    }

    @Override
    void request() {
        context.callerReads().atOnce(this, List.of(Op.getData(path)), 0, this::answered);
    }

    private void answered(Code code, List<OpResult> results) {
        if (!counts()) {
            return;
        }
        if (results.isEmpty()) {
            fail(Replies.failure(code, "reading " + key));
        } else if (results.get(0) instanceof OpResult.GetDataResult found) {
            Stat stat = found.getStat();
            context.stripes().observed(path, stat.getMzxid(), stat.getVersion());
            settle(Optional.of(PathMapping.entry(key, found.getData(), stat)));
        } else if (Replies.isNoNode(results.get(0))) {
            settle(Optional.empty());
        } else {
            fail(Replies.failure(Replies.code(results.get(0)), "reading " + key));
        }
    }

    private void settle(Optional<Entry> entry) {
        context.dispatcher().done(this);
        context.watches().afterRead(Set.of(path), () -> result.settle(entry));
    }
}
