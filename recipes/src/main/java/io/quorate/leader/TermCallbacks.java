package io.quorate.leader;

import io.quorate.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks for the terms of one candidate. Its flow of events alone touches the registrations. Each call is a task
 * of its own on the executor of the callbacks, so that one that throws does not keep the others from running.
 */
final class TermCallbacks {

    private static final class Registration {
        private final Consumer<? super Leadership> callback;
        private volatile boolean closed;

        Registration(Consumer<? super Leadership> callback) {
            this.callback = callback;
        }
    }

    private final Executor serialExecutor;
    private final Executor callbacks;
    private final List<Registration> registrations = new ArrayList<>();
    private @Nullable Leadership present;

    TermCallbacks(Executor serialExecutor, Executor callbacks) {
        this.serialExecutor = serialExecutor;
        this.callbacks = callbacks;
    }

    Subscription register(Consumer<? super Leadership> callback) {
        Registration registration = new Registration(callback);
        serialExecutor.execute(() -> {
            registrations.add(registration);
            Leadership term = present;
            if (term != null) {
                call(registration, term);
            }
        });
        return () -> {
            registration.closed = true;
            serialExecutor.execute(() -> registrations.remove(registration));
        };
    }

    /** A term has begun. Called by the flow of events. */
    void begun(Leadership term) {
        present = term;
        registrations.forEach(registration -> call(registration, term));
    }

    /** The term is over. Called by the flow of events. */
    void over() {
        present = null;
    }

    private void call(Registration registration, Leadership term) {
        callbacks.execute(() -> {
            if (!registration.closed) {
                registration.callback.accept(term);
            }
        });
    }
}
