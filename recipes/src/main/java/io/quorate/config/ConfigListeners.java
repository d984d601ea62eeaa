package io.quorate.config;

import io.quorate.internal.EscapingLogger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The listeners of one kind of event of a configuration. A listener that throws does not affect the others.
 * Thread-safe.
 */
final class ConfigListeners<E> {

    private static final Logger log = EscapingLogger.of(LiveConfig.class);

    private final String name;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();

    ConfigListeners(String name) {
        this.name = name;
    }

    /** Returns a registration that receives events once it is added. */
    Registration registration(Consumer<E> listener) {
        return new Registration(listener);
    }

    void callAll(E event) {
        registrations.forEach(registration -> registration.call(event));
    }

    /** One registration. The same listener may be registered twice, and each registration is removed by itself. */
    final class Registration {
        private final Consumer<E> listener;

        private Registration(Consumer<E> listener) {
            this.listener = listener;
        }

        void add() {
            registrations.add(this);
        }

        void remove() {
            registrations.remove(this);
        }

        void call(E event) {
            try {
                listener.accept(event);
            } catch (Throwable e) {
                log.error("A listener of configuration '{}' threw. It receives later events", name, e);
            }
        }
    }
}
