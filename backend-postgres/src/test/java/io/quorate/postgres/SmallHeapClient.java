package io.quorate.postgres;

import static io.quorate.postgres.ServerTest.LIMIT;
import static io.quorate.postgres.ServerTest.await;
import static io.quorate.postgres.ServerTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskQueue;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.support.postgres.PostgresServer;
import java.lang.ref.Reference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/** The program of {@link LargeRepliesTest}. It has a heap of 64 MiB, and holds a lock while it reads too much. */
final class SmallHeapClient {

    private static final String TOO_LARGE = "the data at and below /tasks is too large for this client";

    private final DataSource database;
    private final Quorate client;
    private final Session session;

    private SmallHeapClient(DataSource database, Quorate client) {
        this.database = database;
        this.client = client;
        this.session = await(client.context().session());
    }

    /** Takes the port of the server, and {@code empty} or {@code full} for the state of the heap. */
    public static void main(String[] args) throws Exception {
        DataSource database =
                PostgresServer.dataSource(Integer.parseInt(args[0]), PostgresServer.DATABASE, PostgresServer.USER);
        try (PostgresBackend backend = PostgresBackend.create(database);
                Quorate client = Quorate.open(backend)) {
            SmallHeapClient program = new SmallHeapClient(database, client);
            LockLease lease = client.lock("orders").acquire();
            if (args[1].equals("full")) {
                program.readIntoAFullHeap();
            } else {
                program.readMoreThanTheHeap();
            }
            assertThat(lease.isHeld()).isTrue();
            lease.close();
            assertThat(client.lock("orders").tryAcquire()).isPresent();
        }
    }

    private void readMoreThanTheHeap() throws Exception {
        client.commit(ServerTest.creating("/tasks/small"));
        Watcher<?> earlier = TaskQueue.watchAll(client);
        earlier.await(LIMIT);

        storeMebibytes(80);
        eventually(() -> !earlier.isConnected());
        Watcher<?> later = TaskQueue.watchAll(client);
        eventually(() -> String.valueOf(catchThrowable(later::current)).contains(TOO_LARGE));
        assertOnlyLargeReadsFail();

        execute("select quorate.delete_key('/tasks')");
        eventually(() -> earlier.isConnected() && later.isConnected());
    }

    private void assertOnlyLargeReadsFail() {
        CompletableFuture<Snapshot> large = session.snapshot(TaskQueue.ROOT);
        CompletableFuture<Listing> values = session.list(TaskQueue.ROOT, Listing.Content.ENTRIES, Read.LATEST);
        CompletableFuture<Listing> keys = session.list(TaskQueue.ROOT, Listing.Content.KEYS, Read.LATEST);
        CompletableFuture<Optional<Entry>> small = session.get(Key.of("/tasks/1"), Read.LATEST);

        assertTooLarge(large);
        assertTooLarge(values);
        assertThat(await(keys).keys()).contains(Key.of("/tasks/1"));
        assertThat(await(small)).isPresent();
    }

    /** The reply is within the limit, but the application has taken most of the heap. */
    private void readIntoAFullHeap() throws Exception {
        client.commit(ServerTest.creating("/tasks/small"));
        storeMebibytes(14);
        List<byte[]> ballast = new ArrayList<>();
        for (int i = 0; i < 42 * 16; i++) {
            ballast.add(new byte[64 << 10]);
        }

        try {
            assertTooLarge(session.snapshot(TaskQueue.ROOT));
        } finally {
            Reference.reachabilityFence(ballast);
        }
    }

    private static void assertTooLarge(CompletableFuture<?> read) {
        assertThatThrownBy(() -> await(read))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContainingAll(TOO_LARGE, "-Xmx");
    }

    /** Stores values of 256 KiB at one revision, so that a watcher would get them in one reply. */
    private void storeMebibytes(int count) throws SQLException {
        execute("""
                with taken as (select quorate.take_revisions(1) as revision), stored as (
                    insert into quorate.entries (key, parent, created, modified, created_at, value)
                    select '/tasks/' || i, '/tasks', revision, revision, now(), repeat('x', 256 * 1024)::bytea
                    from taken, generate_series(1, %d) i returning key, created)
                select quorate.notify(quorate.announce(array_agg(key), max(created)), 2000)
                from stored""".formatted(count * 4));
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            ServerTest.execute(connection, sql);
        }
    }
}
