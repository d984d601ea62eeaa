package io.quorate.postgres;

import io.quorate.lease.Lease;
import io.quorate.support.postgres.PostgresServer;

/** The ways to remove the ticket of another client. None of them waits for the disk. */
enum TicketRemoval {
    /** The exchange of {@code Admin.evict}, up to the moment before its last commit flushes the log. */
    EVICTION("""
            select quorate.notify(quorate.exchange_writes(s.id, (select epoch_stamp from quorate.current_head), 0,
                s.number + 1, false, 2000, null, '{1}', quorate.lineage(ticket.key), '{commit,delete}',
                array['', ticket.key], '{null,null}', '{1,-1}'), 2000)
            from (%s) ticket, quorate.current_sessions s where s.owner = 'operator' and not s.ended"""),
    DELETE_KEY("set local synchronous_commit = off; select quorate.delete_key(key) from (%s) ticket"),
    END_OF_SESSION("select quorate.notify((quorate.mark_ended(owner, false)).watchers, 2000) from (%s) ticket");

    private final String sql;

    TicketRemoval(String sql) {
        this.sql = sql;
    }

    /** Opens the session in which an eviction runs. It has no client, whose exchanges would flush the log. */
    static void openOperatorSession(PostgresServer server, int timeoutMillis) {
        server.query("select quorate.mark_ended(id, false) from quorate.current_sessions where owner = 'operator'");
        server.query("select quorate.insert_session('operator', " + timeoutMillis + ", 'operator', false)");
    }

    void remove(PostgresServer server, Lease lease) {
        server.query(sql.formatted(
                "select key, owner from quorate.entries where owner is not null and created = " + lease.token()));
    }
}
