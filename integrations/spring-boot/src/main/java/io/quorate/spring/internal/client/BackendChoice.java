package io.quorate.spring.internal.client;

import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.ClassUtils;

/**
 * Tells the developer which backend the application uses, or that it has none. A <i>private</i> backend lives in one
 * process, so its locks exclude no other instance; it causes a warning.
 */
public final class BackendChoice {

    /** The start of the URI and of the address of a backend that no other process shares. */
    public static final String PRIVATE = "embedded:";

    private static final Logger log = EscapingLogger.of(BackendChoice.class);

    private BackendChoice() {}

    static StartException missing() {
        return new StartException(
                "Quorate does not know its backend: the property quorate.uri is missing.",
                "To use the application's PostgreSQL, add io.quorate:quorate-backend-postgres and define a DataSource."
                        + " Otherwise set quorate.uri, for example to zookeeper://host1:2181,host2:2181/shop,"
                        + " or set quorate.member.addresses if the instances of this application are their own quorum."
                        + " For a single instance and for tests, add io.quorate:quorate-backend-embedded and set"
                        + " quorate.uri=embedded: in their properties. A test can also use @AutoConfigureQuorate."
                        + " To switch Quorate off, set quorate.enabled=false.",
                null);
    }

    static boolean hasEngine(@Nullable ClassLoader loader) {
        return ClassUtils.isPresent("io.quorate.embedded.EmbeddedEnsemble", loader);
    }

    static boolean isPrivate(Backend backend) {
        return backend.address().startsWith(PRIVATE);
    }

    /** Logs the backend and its namespace. */
    static void report(Backend backend, String namespace) {
        String address = backend.address();
        if (address.startsWith(PRIVATE)) {
            log.warn("Quorate uses a private backend. Its locks, leaders and jobs do not exclude other instances");
        } else {
            log.info(
                    "Quorate uses the backend {} with the namespace {}",
                    address.isEmpty() ? backend.getClass().getName() : address,
                    namespace);
        }
    }
}
