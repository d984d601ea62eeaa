package io.quorate.embedded;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Blocking;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs one failover in memory while a member starts, and logs nothing about it.
 *
 * <p>A member leads for the first time after another one has failed, while all callers wait. Without this, that wait
 * and the first commit of a client would include the loading of classes.
 */
final class WarmUp {

    private static final Logger log = EscapingLogger.of(WarmUp.class);

    private static final int MEMBERS = 3;

    private WarmUp() {}

    /** Runs the failover; returns whether it succeeded. A failure does no harm: the member loads the classes later. */
    static boolean run() {
        Environment silent = new Environment() {
            @Override
            public ILoggerFactory loggers() {
                return name -> NOPLogger.NOP_LOGGER;
            }
        };
        try (EmbeddedEnsemble ensemble =
                EmbeddedEnsemble.of(EnsembleOptions.builder(MEMBERS).build(), (plain, controls) -> silent)) {
            ensemble.start();
            Session session = Blocking.join(
                    ensemble.backend().open(SessionOptions.builder("warm-up").build()));
            write(session, "/before");
            ensemble.stop(ensemble.leader().orElseThrow());
            write(session, "/after");
            return true;
        } catch (RuntimeException | Error e) {
            log.debug("the warm-up failover failed", e);
            return false;
        }
    }

    private static void write(Session session, String key) {
        Blocking.join(
                session.commit(Commit.builder().create(Key.of(key), Bytes.EMPTY).build()));
    }
}
