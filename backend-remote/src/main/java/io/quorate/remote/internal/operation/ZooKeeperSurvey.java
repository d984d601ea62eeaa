package io.quorate.remote.internal.operation;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.remote.internal.request.Layout;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.Read;
import io.quorate.spi.SurveySupport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;

/**
 * Lists nodes outside of a session's namespace, so that a tool can tell an operator which other namespaces exist. It
 * reads only their names. Any thread may call it.
 */
public record ZooKeeperSurvey(SessionContext context) implements SurveySupport {

    @Override
    public CompletableFuture<List<Key>> children(Key parent) {
        PathMapping paths = context.fromRoot().paths();
        return names(paths.path(parent))
                .thenApply(names -> names.stream()
                        .sorted()
                        .flatMap(name -> paths.childKey(parent, name).stream())
                        .toList());
    }

    @Override
    public CompletableFuture<List<SessionId>> sessions() {
        return names(context.layout().slots())
                .thenApply(names -> names.stream()
                        .flatMap(name -> Layout.sessionOf(name).stream())
                        .toList());
    }

    private CompletableFuture<List<String>> names(String path) {
        ReadOperation<List<String>> operation = new ReadOperation<>(context, Read.SYNCED) {
            @Override
            String node() {
                return path;
            }

            @Override
            void request() {
                context.requests().multi(this, List.of(Op.getChildren(path)), (code, results) -> {
                    Code outcome = Replies.outcome(code, results);
                    if (outcome == Code.OK || outcome == Code.NONODE || (outcome == Code.NOAUTH && isForeign(path))) {
                        context.dispatcher().done(this);
                        result.settle(outcome == Code.OK ? Replies.children(results.get(0)) : List.of());
                    } else {
                        fail(Replies.failure(outcome, "listing " + path));
                    }
                });
            }
        };
        ZooKeeperBackups.submit(context, () -> context.dispatcher().submit(operation), operation.future());
        return operation.future();
    }

    private boolean isForeign(String path) {
        return !path.equals(context.paths().path(Key.ROOT));
    }
}
