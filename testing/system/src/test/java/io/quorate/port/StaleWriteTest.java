package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.support.Gate;
import io.quorate.value.AtomicValue;
import io.quorate.value.AtomicValue.Versioned;
import io.quorate.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write that expects an entry fails after a client of any kind has deleted the entry and created it again. */
@Timeout(120)
@Gate
final class StaleWriteTest {

    private static final Key NAMESPACE = Key.of("/shop");
    private static final Key KEY = Key.of("/stock/apples");
    private static final Bytes SAME = Bytes.utf8("same");

    /** The ways in which a client of Quorate reaches the same keys. */
    enum Kind {
        IN_PROCESS,
        NAMESPACE_IN_URI,
        NAMESPACE_IN_OPTIONS
    }

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
    private final ZooKeeperPort port = ensemble.openZooKeeperPort();
    private final List<Quorate> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.stream().map(Quorate::closeAsync).toList().forEach(CompletableFuture::join);
        port.close();
        ensemble.close();
    }

    @ParameterizedTest
    @CsvSource({
        "NAMESPACE_IN_URI, IN_PROCESS",
        "IN_PROCESS, NAMESPACE_IN_URI",
        "NAMESPACE_IN_URI, NAMESPACE_IN_OPTIONS",
        "NAMESPACE_IN_OPTIONS, NAMESPACE_IN_URI"
    })
    void writeFailsAfterAnotherKindRecreatedTheEntry(Kind readerKind, Kind writerKind) throws Exception {
        Session reader = session(readerKind);
        Session writer = session(writerKind);
        for (Commit.Builder deletion : List.of(
                Commit.builder().delete(KEY),
                Commit.builder().delete(KEY).delete(KEY.parent().orElseThrow()))) {
            commit(writer, Commit.builder().create(KEY, SAME));
            Entry read = read(reader, KEY);
            commit(writer, deletion);
            commit(writer, Commit.builder().create(KEY, SAME));

            assertStale(reader, read);
            commit(reader, Commit.builder().delete(read(reader, KEY)));
        }
    }

    @ParameterizedTest
    @CsvSource({"NAMESPACE_IN_URI, IN_PROCESS", "IN_PROCESS, NAMESPACE_IN_URI"})
    void writeFailsAfterANewSessionRecreatedItsEntry(Kind readerKind, Kind writerKind) throws Exception {
        Session reader = session(readerKind);
        Session first = session(writerKind);
        commit(first, Commit.builder().createOwned(KEY, SAME));
        Entry read = read(reader, KEY);
        first.close();
        commit(session(writerKind), Commit.builder().createOwned(KEY, SAME));

        assertStale(reader, read);
    }

    @Test
    void writeFailsAfterAReapedQueueWasCreatedAgain() throws Exception {
        Session reader = session(Kind.NAMESPACE_IN_URI);
        Session writer = session(Kind.IN_PROCESS);
        Ticket ticket = writer.enqueue(KEY, "x", null).join();
        Entry read = read(reader, KEY);
        writer.dequeue(ticket).join();
        await().until(() -> writer.get(KEY, Read.LATEST).join().isEmpty());
        writer.enqueue(KEY, "x", null).join();

        assertStale(reader, read);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/shop/stock/apples", "/shop/stock", "/shop"})
    void writeFailsAfterAPlainClientRecreatedTheNode(String deleted) throws Exception {
        Session reader = session(Kind.NAMESPACE_IN_URI);
        commit(reader, Commit.builder().create(KEY, SAME));
        Entry read = read(reader, KEY);
        ZooKeeper plain = new ZooKeeper(port.connectString(), 30_000, event -> {});
        try {
            ZKUtil.deleteRecursive(plain, deleted);
            for (String path : List.of("/shop", "/shop/stock", "/shop/stock/apples")) {
                if (plain.exists(path, false) == null) {
                    plain.create(path, SAME.toByteArray(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                }
            }
        } finally {
            plain.close();
        }

        assertStale(reader, read);
    }

    @Test
    void failureNamesTheStaleOneOfSeveralEntries() throws Exception {
        Session reader = session(Kind.NAMESPACE_IN_URI);
        Session writer = session(Kind.IN_PROCESS);
        Key other = Key.of("/other");
        commit(writer, Commit.builder().create(other, SAME));
        commit(writer, Commit.builder().create(KEY, SAME));
        Entry fresh = read(reader, other);
        Entry stale = read(reader, KEY);
        commit(writer, Commit.builder().delete(KEY));
        commit(writer, Commit.builder().create(KEY, SAME));
        Commit.Builder commit = Commit.builder()
                .guard(Guard.unchanged(fresh))
                .guard(Guard.exists(KEY))
                .create(Key.of("/new/entry"), SAME)
                .update(fresh, SAME);

        assertThatThrownBy(
                        () -> reader.commit(commit.update(stale, SAME).build()).join())
                .cause()
                .matches(Reason.UNEXPECTED_REVISION::isReasonOf)
                .hasMessageContaining(KEY.toString());
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_PROCESS", "NAMESPACE_IN_URI"})
    void compareAndSetFailsAfterAnotherKindRecreatedIt(Kind readerKind) throws Exception {
        AtomicValue<String> value = open(readerKind).atomicValue("colour", ValueCodec.text(), "none");
        Session writer = session(readerKind == Kind.IN_PROCESS ? Kind.NAMESPACE_IN_URI : Kind.IN_PROCESS);
        Key key = Key.of("/atomic-values/colour");
        commit(writer, Commit.builder().create(key, SAME));
        Versioned<String> read = value.getVersioned();
        commit(writer, Commit.builder().delete(key));
        commit(writer, Commit.builder().create(key, SAME));

        assertThat(read.value()).isEqualTo("same");
        assertThat(value.compareAndSet(read, "red")).isFalse();
        assertThat(value.compareAndSet(value.getVersioned(), "red")).isTrue();
    }

    /**
     * Checks that each kind of conditional write fails with the old entry, and that one succeeds with the present one.
     */
    private static void assertStale(Session reader, Entry read) {
        assertFails(reader, Commit.builder().update(read, Bytes.utf8("stale")), Reason.UNEXPECTED_REVISION);
        assertFails(reader, Commit.builder().delete(read), Reason.UNEXPECTED_REVISION);
        assertFails(
                reader,
                Commit.builder().guard(Guard.unchanged(read)).create(Key.of("/guarded"), null),
                Reason.GUARD_FAILED);
        Entry present = read(reader, read.key());
        commit(reader, Commit.builder().guard(Guard.unchanged(present)).update(present, SAME));
    }

    private static void assertFails(Session session, Commit.Builder commit, Reason reason) {
        assertThatThrownBy(() -> commit(session, commit))
                .cause()
                .isInstanceOf(CommitFailedException.class)
                .matches(reason::isReasonOf, reason.name());
    }

    private static void commit(Session session, Commit.Builder commit) {
        session.commit(commit.build()).join();
    }

    private static Entry read(Session session, Key key) {
        return session.get(key, Read.LATEST).join().orElseThrow();
    }

    private Session session(Kind kind) throws InterruptedException {
        return open(kind).context().session().join();
    }

    private Quorate open(Kind kind) throws InterruptedException {
        Quorate.Builder options = Quorate.builder().namespace(NAMESPACE);
        String uri = "zookeeper://" + port.connectString();
        Quorate client = switch (kind) {
            case IN_PROCESS -> options.open(ensemble.backend());
            case NAMESPACE_IN_URI -> Quorate.open(uri + NAMESPACE);
            case NAMESPACE_IN_OPTIONS -> options.open(uri);
        };
        clients.add(client);
        return client;
    }
}
