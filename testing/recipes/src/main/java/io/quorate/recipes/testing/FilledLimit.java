package io.quorate.recipes.testing;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.testing.BackendFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The limits that a backend really has. The test uses a resource until the backend refuses, so it should configure them
 * small.
 */
public enum FilledLimit implements Limit {
    /** The watches of the client's session, or of its process. */
    WATCHES {
        @Override
        public Subscription reach(BackendFixture fixture, Quorate client, int room) {
            Session session = fixture.await(client.context().session());
            List<Subscription> watches = untilRefused(i -> session.watch(FILLER, Watch.Scope.ENTRY, batch -> {}));
            return () -> watches.forEach(Subscription::close);
        }
    },

    /** The sessions of the backend. */
    SESSIONS {
        @Override
        public Subscription reach(BackendFixture fixture, Quorate client, int room) {
            List<Session> sessions =
                    untilRefused(i -> fixture.await(fixture.backend().open(fixture.options("filler"))));
            return () -> sessions.stream().map(Session::closeAsync).toList().forEach(fixture::await);
        }
    },

    /** The entries that the client's session owns, with the bytes of their keys. */
    OWNED_ENTRIES {
        @Override
        public Subscription reach(BackendFixture fixture, Quorate client, int room) {
            Key longParent = Key.of(FILLER + ("/" + "x".repeat(200)).repeat(4));
            return fill(fixture, client, true, List.of(new Shape(longParent, 0), new Shape(FILLER, 0)));
        }
    },

    /** The room for entries: memory, or a quota. */
    STORAGE {
        @Override
        public Subscription reach(BackendFixture fixture, Quorate client, int room) {
            return fill(
                    fixture,
                    client,
                    false,
                    List.of(new Shape(FILLER, 100_000), new Shape(FILLER, 2_000), new Shape(FILLER, 0)));
        }
    };

    private static final Key FILLER = Key.of("/filler");
    private static final int MOST = 50_000;
    private static final int DELETED_AT_ONCE = 50;

    private record Shape(Key parent, int valueBytes) {}

    /**
     * Creates entries of each shape until the backend refuses. The smallest shape comes last, and leaves no room for
     * anything.
     */
    private static Subscription fill(BackendFixture fixture, Quorate client, boolean owned, List<Shape> shapes) {
        Session session = fixture.await(client.context().session());
        List<Key> keys = new ArrayList<>();
        for (Shape shape : shapes) {
            Bytes value = Bytes.of(new byte[shape.valueBytes()]);
            int first = keys.size();
            keys.addAll(untilRefused(i -> {
                Key key = shape.parent().child("f" + (first + i));
                Commit.Builder commit = Commit.builder();
                fixture.await(
                        session.commit((owned ? commit.createOwned(key, value) : commit.create(key, value)).build()));
                return key;
            }));
        }
        return () -> {
            for (int first = 0; first < keys.size(); first += DELETED_AT_ONCE) {
                Commit.Builder removal = Commit.builder();
                keys.stream().skip(first).limit(DELETED_AT_ONCE).forEach(removal::delete);
                fixture.await(session.commit(removal.build()));
            }
        };
    }

    private static <T> List<T> untilRefused(IntFunction<T> use) {
        List<T> used = new ArrayList<>();
        try {
            while (used.size() < MOST) {
                used.add(use.apply(used.size()));
            }
        } catch (BackendUnavailableException refusal) {
            return used;
        }
        throw new AssertionError("the backend has refused none of " + MOST + " requests; configure a smaller limit");
    }
}
