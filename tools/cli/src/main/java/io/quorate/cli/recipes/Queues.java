package io.quorate.cli.recipes;

import io.quorate.Admin.Kind;
import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.lease.Contender;
import io.quorate.lease.QueueView;
import io.quorate.recipe.WatchRefusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The queues of locks, semaphores, leaderships and jobs, with their holders and waiters. */
public final class Queues {

    /** A queue at one moment. */
    record Queue(Kind kind, String name, QueueView view) {

        /** Returns the kind in words. */
        String kindName() {
            return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        List<Contender> all() {
            return view.all();
        }
    }

    /** How long the first answer may take. */
    private static final Duration FIRST_ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private Queues() {}

    /** Reads all queues in which there is a client, without those of jobs. */
    static List<Queue> all(Quorate quorate) throws InterruptedException {
        List<Queue> queues = new ArrayList<>();
        for (Kind kind : List.of(Kind.LOCK, Kind.READ_WRITE_LOCK, Kind.SEMAPHORE, Kind.LEADERSHIP)) {
            read(quorate.admin().watchQueues(kind)).forEach((name, view) -> queues.add(new Queue(kind, name, view)));
        }
        return queues;
    }

    /** Reads the queues of one name in which there is a client: a lock and a leadership can have the same name. */
    static List<Queue> named(Quorate quorate, String name) throws InterruptedException {
        Map<Kind, QueueView> views = new EnumMap<>(Kind.class);
        views.put(Kind.LOCK, quorate.lock(name).view());
        views.put(Kind.READ_WRITE_LOCK, quorate.readWriteLock(name).view());
        views.put(Kind.SEMAPHORE, SemaphoreCommand.semaphore(quorate, name).view());
        try {
            views.put(Kind.LEADERSHIP, quorate.leaderLatch(name).view());
        } catch (InvalidKeyException e) {
            // Only locks and semaphores can have such a name.
        }
        Optional.ofNullable(read(quorate.admin().watchQueues(Kind.JOB)).get(name))
                .ifPresent(turns -> views.put(Kind.JOB, turns));
        return views.entrySet().stream()
                .map(each -> new Queue(each.getKey(), name, each.getValue()))
                .filter(queue -> !queue.all().isEmpty())
                .toList();
    }

    /** Returns the first state of a watcher, and closes it. Fails at once if the backend refuses the watch. */
    public static <T> SortedMap<String, T> read(Watcher<SortedMap<String, T>> watcher) throws InterruptedException {
        try (watcher) {
            return WatchRefusals.awaitUnlessRefused(watcher, FIRST_ANSWER_TIMEOUT);
        }
    }
}
