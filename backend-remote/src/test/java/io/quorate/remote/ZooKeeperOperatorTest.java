package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.lease.LockLease;
import io.quorate.remote.ZooKeeperOptions.AccessControl;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.ZooKeeperOptions.Secret;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeperMain;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a session handles changes by operators: missing access rights, deleted nodes, and extreme limits. */
@Timeout(60)
@Gate
final class ZooKeeperOperatorTest {

    @AutoClose
    private static ZooKeeperServers server;

    private final List<AutoCloseable> closing = new ArrayList<>();

    @BeforeAll
    static void startServer() throws Exception {
        server = ZooKeeperServers.standalone();
    }

    @AfterEach
    void close() throws Exception {
        for (int i = closing.size() - 1; i >= 0; i--) {
            closing.get(i).close();
        }
    }

    /**
     * The servers release what the session owned before they answer, and a holder must not believe himself one by then.
     */
    @Test
    void sessionIsOverForItselfBeforeItsEntriesAreGoneForOthers() {
        ZooKeeperBackend backend = backend(config("end"));
        Session other = open(backend);
        for (int i = 0; i < 20; i++) {
            Session owner = open(backend);
            Key key = Key.of("own-" + i);
            await(owner.commit(Commit.builder().createOwned(key, null).build()));
            CompletableFuture<SessionState> atTheEnd = new CompletableFuture<>();
            other.watch(key, Watch.Scope.ENTRY, (WatchBatch batch) -> {
                if (!batch.initial()) {
                    atTheEnd.complete(owner.state());
                }
            });
            await(other.get(key, Read.ANY));

            CompletableFuture<Void> closed = owner.closeAsync();

            assertThat(await(atTheEnd)).isEqualTo(SessionState.CLOSED);
            await(closed);
        }
    }

    /** To the watch, this looks like a server that lags and applies the creation only after the first read. */
    @Test
    void ticketThatAppearsAfterTheFirstReadIsReported() throws Exception {
        Session session = open(backend(config("lagging")));
        Key ticket = Key.ROOT.child(new TicketName("x", "0".repeat(32), 0).toString());
        ZooKeeper raw = raw();
        CompletableFuture<List<WatchBatch.Change>> changes = new CompletableFuture<>();

        session.watch(ticket, Watch.Scope.ENTRY, (WatchBatch batch) -> {
            if (batch.initial()) {
                assertThatCode(() -> raw.create(
                                "/lagging" + ticket, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))
                        .doesNotThrowAnyException();
            } else {
                changes.complete(batch.changes());
            }
        });

        assertThat(await(changes)).singleElement().isInstanceOf(WatchBatch.Change.Put.class);
    }

    @Test
    void readerNeedsOnlyTheRightsThatItsErrorNames() throws Exception {
        Quorate publisher = quorate(backend(config("reader")), "publisher");
        publisher.configPublisher("pool").publish(ConfigUpdate.create().set("size", "8"));
        await(publisher.closeAsync());
        ZooKeeper raw = raw();
        for (String path : ZKUtil.listSubTreeBFS(raw, "/reader")) {
            permit(raw, path, Perms.READ | Perms.ADMIN);
        }
        assertThatThrownBy(() -> quorate(backend(config("reader")), "refused"))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("read, create and delete on /reader/quorate/sessions");

        permit(raw, "/reader/quorate/sessions", Perms.READ | Perms.CREATE | Perms.DELETE);

        var pool = quorate(backend(config("reader")), "reader").watchConfig("pool");
        assertThat(pool.current().value().getInt("size", 0)).isEqualTo(8);
    }

    /** Follows "Add a login later" in the guide. */
    @Test
    void guidesStepsCloseTheNodesThatPrecedeALogin() throws Exception {
        ZooKeeperOptions closed = config("shop").toBuilder()
                .authentication(new Authentication.Digest("shop", Secret.of("password")))
                .build();
        ZooKeeperOptions open =
                closed.toBuilder().accessControl(new AccessControl.Open()).build();
        ZooKeeper stranger = raw();
        Quorate anonymous = quorate(backend(config("shop")), "anonymous");
        anonymous.configPublisher("pool").publish(ConfigUpdate.create().set("size", "8"));
        anonymous.lock("orders").acquire().close();

        // Step 1: instances with and without the login share new nodes.
        Quorate first = quorate(backend(open), "first");
        first.lock("new").acquire().close();
        anonymous.lock("new").acquire().close();
        await(anonymous.closeAsync());

        // Step 2: a stranger can still take a lock away.
        Quorate second = quorate(backend(closed), "second");
        second.lock("newer").acquire().close();
        first.lock("newer").acquire().close();
        await(first.closeAsync());
        LockLease stolen = second.lock("orders").acquire();
        stranger.delete(server.ephemeralsBelow("/shop/locks/orders").iterator().next(), -1);
        stolen.close();
        LockLease held = second.lock("orders").acquire();

        // Step 3, while the lock is held.
        ZooKeeper operator = raw();
        ZooKeeperMain zkCli = new ZooKeeperMain(operator);
        zkCli.executeLine("addauth digest shop:password");
        zkCli.executeLine("setAcl -R /shop auth::cdrwa");

        assertThat(server.ephemeralsBelow("/shop/locks/orders")).hasSize(1).allSatisfy(ticket -> {
            assertThatThrownBy(() -> stranger.delete(ticket, -1)).isInstanceOf(NoAuthException.class);
        });
        assertThatThrownBy(() -> stranger.getChildren("/shop", false)).isInstanceOf(NoAuthException.class);
        Id login = new Id("digest", DigestAuthenticationProvider.generateDigest("shop:password"));
        for (String path : ZKUtil.listSubTreeBFS(operator, "/shop")) {
            try {
                assertThat(operator.getACL(path, null)).as(path).containsExactly(new ACL(Perms.ALL, login));
            } catch (KeeperException.NoNodeException e) {
                // The server has removed an empty queue, or the session has replaced one of its nodes.
            }
        }
        Quorate third = quorate(backend(closed), "third");
        assertThat(third.lock("orders").tryAcquire()).isEmpty();
        assertThat(held.isHeld()).isTrue();
        held.close();
        assertThat(third.lock("orders").tryAcquire()).isPresent();
        assertThat(third.watchConfig("pool").current().value().getInt("size", 0))
                .isEqualTo(8);
    }

    private static void permit(ZooKeeper raw, String path, int rights) throws Exception {
        // ZooKeeper looks for null in the list, which List.of refuses.
        raw.setACL(path, Arrays.asList(new ACL(rights, ZooDefs.Ids.ANYONE_ID_UNSAFE)), -1);
    }

    @Test
    void queueThatMustNotBeCreatedIsRefused() throws Exception {
        ZooKeeperBackend backend = backend(config("refused"));
        Session session = open(backend);
        ZooKeeper raw = raw();
        raw.create("/refused/locks", null, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);

        CompletableFuture<?> refused = session.enqueue(Key.of("locks/orders"), "x", null);

        assertThatThrownBy(() -> await(refused))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("/locks/orders");
    }

    @Test
    void queueDeepBelowAnOwnedEntryIsRefused() {
        Session session = open(backend(config("deep")));
        await(session.commit(Commit.builder().createOwned(Key.of("own"), null).build()));

        CompletableFuture<?> refused = session.enqueue(Key.of("own/some/queue"), "x", null);

        assertThatThrownBy(() -> await(refused))
                .matches(CommitFailedException.Reason.PARENT_IS_OWNED::isReasonOf, "PARENT_IS_OWNED");
    }

    /**
     * The session creates a node again if it writes at the same moment, for example to watch its ticket. An operator
     * then repeats the command.
     */
    private void deleteNodesOfTheAdapter(String path) throws Exception {
        ZooKeeper raw = raw();
        for (boolean deleted = false; !deleted; ) {
            try {
                ZKUtil.deleteRecursive(raw, path);
                deleted = true;
            } catch (KeeperException.NotEmptyException e) {
                // Again.
            }
        }
    }

    @Test
    void locksWorkAfterAnOperatorDeletedTheAdaptersNodes() throws Exception {
        Quorate client = quorate(backend(config("deleted")), "a");
        LockLease before = client.lock("one").acquire(Duration.ofSeconds(10));
        Session session = await(client.context().session());

        deleteNodesOfTheAdapter("/deleted/quorate");
        long proven = session.provenUntilNanos();

        LockLease after = client.lock("two").acquire(Duration.ofSeconds(10));
        assertThat(after.isHeld()).isTrue();
        assertThat(await(session.commit(Commit.builder()
                                .guard(after.guard())
                                .create(Key.of("data"), Bytes.EMPTY)
                                .build()))
                        .revision())
                .isGreaterThan(after.token());
        Awaitility.await().until(() -> session.provenUntilNanos() > proven);
        assertThat(before.isHeld()).isTrue();
    }

    @Test
    void waiterIsServedThoughItMustNotReadTheTicketOfTheHolder() throws Exception {
        Quorate anonymous = quorate(backend(config("rights")), "anonymous");
        anonymous.lock("orders").acquire().close();
        Quorate named = quorate(
                backend(config("rights").toBuilder()
                        .authentication(new Authentication.Digest("u", Secret.of("p")))
                        .build()),
                "named");
        LockLease holder = named.lock("orders").acquire(Duration.ofSeconds(10));

        CompletableFuture<LockLease> waiting = anonymous.lock("orders").acquireAsync();
        Awaitility.await()
                .until(() -> named.lock("orders").viewAsync().join().all().size() == 2);
        // This answer arrives after all events about the holder that the waiter's session has received.
        assertThat(anonymous.lock("orders").tryAcquire()).isEmpty();
        assertThat(waiting).isNotDone();
        await(holder.closeAsync());

        assertThat(await(waiting).token()).isGreaterThan(holder.token());
    }

    /** Each may stand for a holder: a client of Curator, of a newer release, or one that an operator has put there. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "_c_6a1b2f0e-5f2e-4f0a-9b5e-0a6a8f5b7c1d-lock-0000000000",
                "v2:x-00000000000000000000000000000000-0000000000",
                "x-00000000000000000000000000000000-00000000000",
                "X-00000000000000000000000000000000-0000000000",
                "0000000000",
                "note"
            })
    void foreignEntryInAQueueLetsNoClientIn(String name) throws Exception {
        Quorate client = quorate(backend(config("foreign")), "a");
        client.lock("orders").acquire().close();
        String path = "/foreign/locks/orders/" + name;
        raw().create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

        assertThatThrownBy(() -> client.lock("orders").acquire(Duration.ofSeconds(10)))
                .matches(CommitFailedException.Reason.FOREIGN_ENTRY::isReasonOf, "FOREIGN_ENTRY")
                .hasMessageContaining(name);
        assertThatThrownBy(() -> client.lock("orders").tryAcquire())
                .matches(CommitFailedException.Reason.FOREIGN_ENTRY::isReasonOf, "FOREIGN_ENTRY");
        raw().delete(path, -1);

        assertThat(client.lock("orders").acquire(Duration.ofSeconds(10)).isHeld())
                .isTrue();
        assertThat(await(client.lock("orders").viewAsync()).all()).hasSize(1);
    }

    /** The counters of creations are deleted too, and reach their old values again. */
    @Test
    void staleWriteFailsAfterTheNamespaceWasDeleted() throws Exception {
        ZooKeeperBackend backend = backend(config("wiped"));
        Key key = Key.of("entry");
        Commit creation = Commit.builder().create(key, null).build();
        await(open(backend).commit(creation));
        Session reader = open(backend);
        Entry read = await(reader.get(key, Read.LATEST)).orElseThrow();

        deleteNodesOfTheAdapter("/wiped");
        await(open(backend).commit(creation));

        assertThatThrownBy(
                        () -> await(reader.commit(Commit.builder().delete(read).build())))
                .matches(CommitFailedException.Reason.UNEXPECTED_REVISION::isReasonOf, "UNEXPECTED_REVISION");
    }

    @Test
    void conditionalWriteRestoresTheDeletedCounters() throws Exception {
        Session session = open(backend(config("counters")));
        Key key = Key.of("entry");
        await(session.commit(Commit.builder().create(key, null).build()));
        Entry read = await(session.get(key, Read.LATEST)).orElseThrow();

        deleteNodesOfTheAdapter("/counters/quorate/incarnations");
        await(session.commit(Commit.builder().delete(read).build()));

        assertThat(await(session.get(key, Read.LATEST))).isEmpty();
    }

    @Test
    void ticketMadeByHandBlocksUntilItIsDeleted() throws Exception {
        Quorate client = quorate(backend(config("by-hand")), "a");
        client.lock("orders").acquire().close();
        String path = "/by-hand/locks/orders/x-" + "0".repeat(32) + "-0000000000";
        raw().create(path, new byte[] {(byte) 0xff, 0}, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

        assertThat(client.lock("orders").tryAcquire()).isEmpty();
        CompletableFuture<LockLease> waiting = client.lock("orders").acquireAsync();
        Awaitility.await()
                .until(() -> client.lock("orders").viewAsync().join().all().size() == 2);
        assertThat(waiting).isNotDone();
        raw().delete(path, -1);

        assertThat(await(waiting).isHeld()).isTrue();
    }

    @Test
    void connectionTimeoutMayBeWithoutEnd() {
        ZooKeeperBackend backend = backend(config("endless").toBuilder()
                .connectionTimeout(Duration.ofSeconds(Long.MAX_VALUE))
                .build());

        Session session = open(backend);

        assertThat(await(session.get(Key.of("x"), Read.LATEST))).isEmpty();
        session.close();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
    }

    private static ZooKeeperOptions config(String namespace) {
        return ZooKeeperOptions.builder(server.connectString())
                .namespace(Key.of(namespace))
                .minSessionTimeout(Duration.ofMillis(1))
                .maxSessionTimeout(Duration.ofSeconds(60))
                .build();
    }

    private ZooKeeperBackend backend(ZooKeeperOptions config) {
        ZooKeeperBackend backend = ZooKeeperBackend.create(config);
        closing.add(backend);
        return backend;
    }

    private Quorate quorate(ZooKeeperBackend backend, String owner) throws InterruptedException {
        Quorate client = Quorate.builder()
                .ownerName(owner)
                .sessionTimeout(Duration.ofSeconds(5))
                .open(backend);
        closing.add(client);
        return client;
    }

    private ZooKeeper raw() throws Exception {
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        closing.add(raw);
        return raw;
    }

    private static Session open(ZooKeeperBackend backend) {
        return await(backend.open(
                SessionOptions.builder("test").timeout(Duration.ofSeconds(5)).build()));
    }
}
