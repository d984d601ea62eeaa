package io.quorate.remote.internal.operation;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionExpiredException;
import io.quorate.remote.internal.request.PendingOperation;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Serves backups and restores: exports the nodes of a session's namespace, and sets their access lists. Any thread may
 * call it.
 */
public record ZooKeeperBackups(SessionContext context) implements BackupSupport {

    /** The upper half of a zxid counts elections. A standalone server has none. */
    private static final long ELECTION = 1L << Integer.SIZE;

    private static final int EXPECTED_ELECTIONS = 256;

    @Override
    public Optional<Export> export() {
        return Optional.of(new SubtreeExport(context));
    }

    @Override
    public boolean hasAccessLists() {
        return true;
    }

    @Override
    public CompletableFuture<Void> restrict(Key key, List<Export.Grant> accessList) {
        // ZooKeeper's client searches the list for null, which the lists of List.of refuse.
        List<ACL> acl = accessList.stream()
                .map(grant -> new ACL(grant.permissions(), new Id(grant.scheme(), grant.identity())))
                .collect(Collectors.toCollection(ArrayList::new));
        CompletableFuture<Void> result = new CompletableFuture<>();
        PendingOperation operation = new PendingOperation() {
            @Override
            public void send() {
                context.requests().setAccessList(this, context.paths().path(key), acl, code -> {
                    context.dispatcher().done(this);
                    if (code == Code.OK) {
                        result.complete(null);
                    } else {
                        end(Replies.failure(code, "setting the access list of " + key));
                    }
                });
            }

            @Override
            public void end(QuorateException cause) {
                result.completeExceptionally(cause);
            }
        };
        submit(context, () -> context.dispatcher().submit(operation), result);
        return result;
    }

    /** Runs a task on the event loop, or fails its result because the session has ended. */
    static void submit(SessionContext context, Runnable task, CompletableFuture<?> result) {
        try {
            context.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new SessionExpiredException(context.id()));
        }
    }

    @Override
    public long leapAfter(long revision, Instant now) {
        return revision < ELECTION ? 0 : EXPECTED_ELECTIONS * ELECTION;
    }
}
