package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.TooLargeException;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a backend in virtual time a limit of the real ones: it admits some more requests of one kind, and then refuses
 * them as those do.
 */
public final class ImposedLimit implements Limit {

    /** The requests that are refused. */
    public enum Kind {
        /** Watches, except those on the tickets of this client. The call throws. */
        WATCHES,
        /** All watches. The backend accepts them, and ends them before their first batch. */
        ENDED_WATCHES,
        /** All reads and writes, except the removal of tickets. */
        OPERATIONS,
        /** All reads. */
        READS,
        /** Writes that do more than delete. */
        STORAGE,
        /** Values of more than eight bytes for each unit of room. The call throws. */
        VALUE_BYTES,
        /** New sessions. */
        SESSIONS
    }

    private static final Set<String> READS = Set.of("get", "list", "snapshot");
    private static final Set<String> WRITES = Set.of("commit", "enqueueAll");

    private final Kind kind;
    private final Set<Key> ownTickets = new HashSet<>();
    private boolean isReached;
    private int room;

    /** Creates a limit that is not reached. */
    public ImposedLimit(Kind kind) {
        this.kind = kind;
    }

    @Override
    public Backend backend(BackendFixture fixture) {
        return AlteredBackend.intercepting(fixture.backend(), this::answer);
    }

    @Override
    public int largestRoom() {
        return switch (kind) {
            case SESSIONS -> 0;
            case WATCHES, ENDED_WATCHES -> 4;
            case READS, STORAGE -> 8;
            case OPERATIONS, VALUE_BYTES -> 14;
        };
    }

    @Override
    public Subscription reach(BackendFixture fixture, Quorate client, int left) {
        isReached = true;
        room = left;
        return () -> isReached = false;
    }

    private Object answer(Object target, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        if (kind == Kind.VALUE_BYTES && isReached && WRITES.contains(method)) {
            refuseLargeValues(arguments);
        }
        if (!isReached || !isLimited(method, arguments) || room-- > 0) {
            Object result = call.get();
            if (method.equals("enqueueAll")) {
                noteTickets(result);
            }
            return result;
        }
        BackendUnavailableException refusal = new BackendUnavailableException(
                kind == Kind.STORAGE ? Reason.STORAGE_FULL : Reason.OVERLOADED,
                "the limit of " + kind + " is reached",
                null);
        return switch (kind) {
            case WATCHES -> throw refusal;
            case ENDED_WATCHES -> EndedWatch.of((Session) target, arguments, refusal);
            default -> CompletableFuture.failedFuture(refusal);
        };
    }

    private void noteTickets(Object answer) {
        ((CompletableFuture<?>) answer)
                .thenAccept(tickets -> ((List<?>) tickets).forEach(each -> ownTickets.add(((Ticket) each).key())));
    }

    private boolean isLimited(String method, List<@Nullable Object> arguments) {
        return switch (kind) {
            case WATCHES -> method.equals("watch") && !ownTickets.contains(arguments.get(0));
            case ENDED_WATCHES -> method.equals("watch");
            case OPERATIONS -> READS.contains(method) || WRITES.contains(method);
            case READS -> READS.contains(method);
            case STORAGE -> WRITES.contains(method) && !onlyDeletes(arguments.get(0));
            case VALUE_BYTES -> false;
            case SESSIONS -> method.equals("open");
        };
    }

    private static boolean onlyDeletes(@Nullable Object request) {
        return request instanceof Commit commit && commit.ops().stream().allMatch(Op.Delete.class::isInstance);
    }

    private void refuseLargeValues(List<@Nullable Object> arguments) {
        if (arguments.get(0) instanceof Commit commit) {
            for (Op op : commit.ops()) {
                if (op instanceof Op.Create create) {
                    refuseIfLarge(create.value());
                } else if (op instanceof Op.Update update) {
                    refuseIfLarge(update.value());
                }
            }
        } else {
            refuseIfLarge((Bytes) arguments.get(2));
        }
    }

    private void refuseIfLarge(@Nullable Bytes value) {
        if (value != null && value.size() > 8 * room) {
            throw new TooLargeException("bytes in a value", 8L * room, value.size());
        }
    }

    /** A watch that ends instead of delivering its first batch. */
    private record EndedWatch(Key key, Watch.Scope scope, Subscription ending) implements Watch {

        static Watch of(Session session, List<@Nullable Object> arguments, BackendUnavailableException cause) {
            WatchListener listener = (WatchListener) requireNonNull(arguments.get(2));
            return new EndedWatch(
                    (Key) requireNonNull(arguments.get(0)),
                    (Watch.Scope) requireNonNull(arguments.get(1)),
                    session.eventLoop().schedule(() -> listener.onEnd(cause), Duration.ZERO));
        }

        @Override
        public void close() {
            ending.close();
        }
    }
}
