package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.remote.ZooKeeperBackend;
import io.quorate.remote.ZooKeeperOptions;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Gate;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Quorate's ZooKeeper client on the port, with neighbouring entries that do not fit into one reply of 4 MiB. */
@Gate
final class LargeRepliesTest {

    private static final Key PARENT = Key.of("parent");
    private static final int ENTRIES = 30;
    private static final Bytes LARGE = Bytes.of(new byte[178_000]);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();

    @SuppressWarnings("NullAway.Init")
    private ZooKeeperBackend backend;

    @SuppressWarnings("NullAway.Init")
    private Session writer;

    @SuppressWarnings("NullAway.Init")
    private Session reader;

    @BeforeEach
    void open() throws IOException {
        ZooKeeperPort port = ensemble.openZooKeeperPort(0);
        backend = ZooKeeperBackend.create(
                ZooKeeperOptions.builder(port.connectString()).build());
        writer = backend.open(SessionOptions.builder("writer").build()).join();
        reader = backend.open(SessionOptions.builder("reader").build()).join();
    }

    @AfterEach
    void close() {
        try {
            backend.close();
        } finally {
            ensemble.close();
        }
    }

    private void write(int entries, Bytes value) {
        for (int i = 0; i < entries; i++) {
            writer.commit(Commit.builder().create(PARENT.child("n" + i), value).build())
                    .join();
        }
    }

    private void enlarge() {
        for (int i = 0; i < ENTRIES; i++) {
            writer.commit(Commit.builder().update(PARENT.child("n" + i), LARGE).build())
                    .join();
        }
    }

    private BlockingQueue<WatchBatch> watch() {
        BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
        reader.watch(PARENT, Watch.Scope.SUBTREE, batches::add);
        return batches;
    }

    private static void assertNextBatch(BlockingQueue<WatchBatch> batches, int changes) throws InterruptedException {
        assertThat(batches.poll(30, TimeUnit.SECONDS))
                .extracting(batch -> batch.changes().size())
                .isEqualTo(changes);
    }

    private Export export() {
        return reader.unwrap(BackupSupport.class).orElseThrow().export().orElseThrow();
    }

    private int exportedItems() {
        int items = 0;
        try (Export export = export()) {
            for (Export.Page page = export.next().join();
                    !page.isLast();
                    page = export.next().join()) {
                items += page.items().size();
            }
        }
        return items;
    }

    private void assertAllReadsSee(int entries) throws InterruptedException {
        assertThat(reader.list(PARENT, Listing.Content.KEYS, Read.LATEST).join().keys())
                .hasSize(entries)
                .startsWith(PARENT.child("n0"));
        assertThat(reader.snapshot(PARENT).join().entries()).hasSize(entries + 1);
        assertNextBatch(watch(), entries + 1);
        assertThat(exportedItems()).isEqualTo(entries + 1);
    }

    @Test
    void fewLargeValuesAreRead() throws InterruptedException {
        write(ENTRIES, LARGE);
        assertAllReadsSee(ENTRIES);
    }

    @Test
    void manySmallValuesAreRead() throws InterruptedException {
        write(600, Bytes.of(new byte[10_000]));
        assertAllReadsSee(600);
    }

    @Test
    void namesAboveTheLimitAreRead() throws InterruptedException {
        write(1, Bytes.EMPTY);
        for (int i = 0; i < 170; i++) {
            Commit.Builder commit = Commit.builder();
            for (int j = 0; j < 100; j++) {
                commit.create(PARENT.child("x".repeat(245) + i + "-" + j), Bytes.EMPTY);
            }
            writer.commit(commit.build()).join();
        }
        assertAllReadsSee(17_001);
    }

    @Test
    void watchFollowsValuesThatGrowTogether() throws InterruptedException {
        write(ENTRIES, Bytes.EMPTY);
        BlockingQueue<WatchBatch> batches = watch();
        assertNextBatch(batches, ENTRIES + 1);

        // The reader's event loop is busy meanwhile, so its next read finds all values changed.
        CompletableFuture.runAsync(this::enlarge, reader.eventLoop()).join();

        assertNextBatch(batches, ENTRIES);
    }

    @Test
    void exportCorrectsValuesThatGrowTogether() {
        write(ENTRIES, Bytes.EMPTY);
        try (Export export = export()) {
            Export.Page page = export.next().join();
            enlarge();
            while (!page.isLast()) {
                page = export.next().join();
            }

            assertThat(page.corrections().values())
                    .hasSize(ENTRIES)
                    .allMatch(item ->
                            Objects.equals(LARGE, item.orElseThrow().entry().value()));
        }
    }

    @Test
    void commitLooksUpTheRevisionsOfLargeValues() {
        write(ENTRIES, LARGE);
        List<Entry> entries =
                writer.list(PARENT, Listing.Content.ENTRIES, Read.LATEST).join().entries();
        Commit.Builder commit = Commit.builder();
        entries.forEach(commit::delete);

        reader.commit(commit.build()).join();

        assertThat(reader.list(PARENT, Listing.Content.KEYS, Read.LATEST).join().keys())
                .isEmpty();
    }

    @Test
    void missingParentIsCreatedBelowLargeValues() {
        Bytes value = Bytes.of(new byte[500_000]);
        Key key = Key.ROOT;
        for (int i = 0; i < 10; i++) {
            key = key.child("level");
            writer.commit(Commit.builder().create(key, value).build()).join();
        }
        Key leaf = key.child("missing").child("leaf");

        reader.commit(Commit.builder().create(leaf, Bytes.EMPTY).build()).join();

        assertThat(reader.get(leaf, Read.LATEST).join()).isPresent();
    }
}
