package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Writes to random entries, from many sessions or to many entries. */
final class Growth {

    private static final Bytes VALUE = Bytes.of(new byte[Client.VALUE_SIZE]);
    private static final int PER_COMMIT = 100;
    private static final int PER_PARENT = 1_000;
    private static final int SEED = 7;

    private final List<Session> sessions = new ArrayList<>();
    private final int entries;
    private final SplittableRandom random = new SplittableRandom(SEED);

    /** Opens the sessions and creates the entries. */
    Growth(Backend backend, int sessionCount, int entries) {
        this.entries = entries;
        for (int i = 0; i < sessionCount; i++) {
            sessions.add(
                    backend.open(SessionOptions.builder("session-" + i).build()).join());
        }
        for (int first = 0; first < entries; first += PER_COMMIT) {
            Commit.Builder commit = Commit.builder();
            for (int i = 0; i < PER_COMMIT; i++) {
                commit.create(key(first + i), VALUE);
            }
            sessions.get(0).commit(commit.build()).join();
        }
    }

    /** Replaces the value of a random entry through a random session. */
    CompletableFuture<?> write() {
        Commit commit =
                Commit.builder().update(key(random.nextInt(entries)), VALUE).build();
        return sessions.get(random.nextInt(sessions.size())).commit(commit);
    }

    private static Key key(int entry) {
        return Key.of("/p" + entry / PER_PARENT + "/e" + entry % PER_PARENT);
    }
}
