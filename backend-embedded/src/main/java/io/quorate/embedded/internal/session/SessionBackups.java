package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.TreeExport;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link BackupSupport} for an embedded session: exports the nodes of its namespace, and sets the access
 * lists that ZooKeeper clients must obey. Calls run on the ensemble's loop, and their futures complete on the session's
 * event loop.
 */
record SessionBackups(ClientSession session) implements BackupSupport {

    /** The interval at which a request is repeated until it is answered, because a change of leader loses it. */
    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    @Override
    public Optional<Export> export() {
        return Optional.of(new Pages());
    }

    @Override
    public boolean hasAccessLists() {
        return true;
    }

    @Override
    public CompletableFuture<Void> restrict(Key key, List<Export.Grant> accessList) {
        AccessList access = new AccessList(accessList.stream()
                .map(grant -> new AccessList.Grant(
                        grant.permissions(), new AccessList.Identity(grant.scheme(), grant.identity())))
                .toList());
        TreeOp permit = new TreeOp.Permit(session.namespace.absolute(key).toString(), access, TreeOp.ANY_VERSION);
        long id = session.id().value();
        // Only a ZooKeeper client's batch can set an access list. Its second argument is a connection number. The
        // leader accepts only one for each session, so this session always passes its id.
        Request request = new Request.Batch(id, id, List.of(AccessList.SUPER_USER), List.of(permit));
        CompletableFuture<Void> done = new CompletableFuture<>();
        session.frontEnd.submit(() -> send(request, key, done));
        return done;
    }

    private void send(Request request, Key key, CompletableFuture<Void> done) {
        // This check also ends the repetitions after the leader has answered that the session is gone.
        if (session.core.ended) {
            done.completeExceptionally(session.over());
        }
        if (done.isDone()) {
            return;
        }
        Member member = session.backend.servingMember();
        if (member != null) {
            member.requireServing()
                    .control(
                            request,
                            (index, result) -> onEventLoop(() -> {
                                if (result instanceof Result.Failed || result instanceof Result.LimitExceeded) {
                                    done.completeExceptionally(new BackendUnavailableException(
                                            "the access list of " + key + " was refused: " + result, null));
                                } else if (!(result instanceof Result.SessionGone)) {
                                    done.complete(null);
                                }
                            }));
        }
        session.frontEnd.after(ASK_AGAIN, () -> send(request, key, done));
    }

    private void onEventLoop(Runnable completion) {
        if (!session.eventLoop.offer(completion)) {
            completion.run();
        }
    }

    /** Reads each page in a step of its own, so that the member keeps serving. */
    private final class Pages implements Export {

        /** Confined to the ensemble's loop. */
        private @Nullable TreeExport tree;

        @Override
        public CompletableFuture<Page> next() {
            CompletableFuture<Page> page = new CompletableFuture<>();
            session.frontEnd.submit(() -> read(page));
            return page;
        }

        private void read(CompletableFuture<Page> page) {
            StateMachine state = session.core.link.state();
            if (tree == null && state != null) {
                tree = new TreeExport(state, session.namespace.root());
            }
            if (tree == null) {
                onEventLoop(() -> page.completeExceptionally(
                        new BackendUnavailableException("no member serves the session; try again", null)));
            } else {
                Page next = tree.next();
                onEventLoop(() -> page.complete(next));
            }
        }

        @Override
        public void close() {
            session.frontEnd.submit(() -> {
                if (tree != null) {
                    tree.close();
                }
            });
        }
    }
}
