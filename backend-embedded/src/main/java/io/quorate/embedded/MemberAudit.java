package io.quorate.embedded;

import io.quorate.Op;
import io.quorate.embedded.internal.member.QuorumLossRecovery;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.AuditedAction;
import io.quorate.spi.Backend;
import io.quorate.spi.SessionOptions;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records changes of the ensemble's members in the audit log of the root namespace. Such a change cannot include other
 * writes, so a short-lived session writes the record afterwards. Thread-safe.
 */
final class MemberAudit {

    /** The name and the reason that an operator has stated. The name is empty for the application's code. */
    record Operator(String name, String reason) {
        static final Operator NONE = new Operator("", "");

        private AuditLog logOf(String client) {
            AuditLog log = new AuditLog(client);
            return name.isBlank() ? log : log.forOperator(name, reason);
        }
    }

    private final Supplier<Backend> clients;

    /** Created for the first record, and closed by the host. */
    private final AtomicReference<@Nullable Backend> client = new AtomicReference<>();

    MemberAudit(Supplier<Backend> clients) {
        this.clients = clients;
    }

    /** Returns the recorder of one request. */
    ChangeRequests.Recorder recorder(Operator operator, String requester) {
        return (change, before) -> {
            AuditedAction action = action(operator.logOf(requester), change, before);
            return client().open(SessionOptions.builder("audit log").build())
                    .thenCompose(session -> action.recordSeparately(session).thenCompose(done -> session.closeAsync()));
        };
    }

    private Backend client() {
        Backend backend = client.get();
        if (backend == null) {
            backend = clients.get();
            client.set(backend);
        }
        return backend;
    }

    private static AuditedAction action(AuditLog log, MemberChange change, MemberList before) {
        return log.action("member change", change.describe()).replacing("members " + before);
    }

    /** Returns the record of a recovery that continues at an index. */
    static Op.Create ofRecovery(Operator operator, QuorumLossRecovery recovery, long index) {
        return operator.logOf("recovery")
                .action("recover", "a new cluster from member " + recovery.id())
                .replacing("the old cluster, and all its writes after revision " + recovery.highestRevision())
                .toOperation(index, recovery::children);
    }
}
