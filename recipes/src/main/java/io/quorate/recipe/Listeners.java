package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The user's listeners for one kind of event or state. Safe for use by many threads.
 *
 * <p>A listener runs on the executor, never in the call that notifies it. If it throws, the exception is logged and the
 * other listeners still run. Once its subscription is closed, it is not called again, even for an event that was
 * already waiting.
 *
 * <p>Use one list either for events, with {@link #notify(Object)}, or for a state, with {@link #setState} or
 * {@link #complete}.
 *
 * @param <E> the event or state; immutable
 */
@ForAuthors
public final class Listeners<E> {

    private static final Logger log = EscapingLogger.of(Listeners.class);

    private static final int MAX_WAITING = 4096;

    private final String description;
    private final Executor executor;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable E> state = new AtomicReference<>();
    private final AtomicBoolean isDeliveryPending = new AtomicBoolean();
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean isDropping;
    private volatile boolean isComplete;

    /**
     * Creates an empty list.
     *
     * @param description the owner of the listeners, for the log
     * @param executor runs one task at a time, in order
     */
    public Listeners(String description, Executor executor) {
        this.description = requireNonNull(description, "description");
        this.executor = requireNonNull(executor, "executor");
    }

    /** Adds a listener. If there is a state, the listener receives it first. */
    public Subscription add(Consumer<? super E> listener) {
        Registration registration = new Registration(listener);
        registrations.add(registration);
        if (state.get() != null) {
            deliverStateSoon();
        }
        return registration;
    }

    /**
     * Adds a listener that receives one event of its own first. To keep the order, call this method under the same lock
     * or on the same serial executor as {@link #notify(Object)}.
     */
    public Subscription add(Consumer<? super E> listener, E first) {
        Registration registration = new Registration(listener);
        registrations.add(registration);
        submit(() -> registration.deliver(first));
        return registration;
    }

    /**
     * Delivers an event to the listeners that are registered now. If 4,096 events wait for a blocked listener, each
     * further one replaces the oldest, with a warning in the log.
     */
    public void notify(E event) {
        if (!registrations.isEmpty()) {
            List<Registration> receivers = List.copyOf(registrations);
            submit(() -> receivers.forEach(receiver -> receiver.deliver(event)));
        }
    }

    private void submit(Runnable delivery) {
        // The executor has one task for each queued event. Above the limit, the new event takes over the oldest's task.
        events.add(delivery);
        if (waiting.incrementAndGet() <= MAX_WAITING) {
            executor.execute(() -> takeOldest().run());
            return;
        }
        takeOldest();
        if (!isDropping) {
            isDropping = true;
            log.warn("A callback of {} blocks or is too slow; its listeners miss the oldest events", description);
        }
    }

    private Runnable takeOldest() {
        if (waiting.decrementAndGet() == 0) {
            isDropping = false;
        }
        return events.remove();
    }

    /** Replaces the state. A slow listener skips states, and always receives the latest one. */
    public void setState(E latest) {
        state.set(requireNonNull(latest, "latest"));
        if (!registrations.isEmpty()) {
            deliverStateSoon();
        }
    }

    /**
     * Sets the only state, such as the loss of a lease. Further calls have no effect. Each listener receives it once,
     * also one that is added later.
     */
    public void complete(E only) {
        requireNonNull(only, "only");
        isComplete = true;
        if (state.compareAndSet(null, only)) {
            // Also without listeners: one that is added meanwhile then runs before the callbacks of later events.
            deliverStateSoon();
        }
    }

    /** Returns the latest state, or {@code null} if there is none. Listeners may not have received it yet. */
    public @Nullable E state() {
        return state.get();
    }

    private void deliverStateSoon() {
        if (isDeliveryPending.compareAndSet(false, true)) {
            executor.execute(this::deliverState);
        }
    }

    private void deliverState() {
        // First, so that a state that arrives from now on schedules another task.
        isDeliveryPending.set(false);
        for (Registration registration : registrations) {
            registration.deliverState(requireNonNull(state.get()));
        }
    }

    private final class Registration implements Subscription {

        private final Consumer<? super E> listener;
        private volatile boolean isClosed;

        /** Confined to the executor. */
        private @Nullable E lastState;

        Registration(Consumer<? super E> listener) {
            this.listener = requireNonNull(listener, "listener");
        }

        @SuppressWarnings("ReferenceEquality") // A new state is a new object.
        void deliverState(E latest) {
            if (latest != lastState) {
                lastState = latest;
                deliver(latest);
            }
            if (isComplete) {
                close();
            }
        }

        void deliver(E event) {
            if (isClosed) {
                return;
            }
            try {
                listener.accept(event);
            } catch (Throwable e) {
                log.error("A callback of {} threw", description, e);
            }
        }

        @Override
        public void close() {
            isClosed = true;
            registrations.remove(this);
        }
    }
}
