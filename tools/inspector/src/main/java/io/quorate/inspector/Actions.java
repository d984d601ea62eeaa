package io.quorate.inspector;

import io.quorate.Admin.Kind;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Contender;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/** Changes the backend on behalf of an operator. Each change is logged with its reason. */
final class Actions {

    private static final Logger log = EscapingLogger.of(Actions.class);

    /** How long an override holds. After that, the breaker decides again by itself. */
    private static final Duration OVERRIDE = Duration.ofHours(1);

    @FunctionalInterface
    private interface JobChange {
        void apply(ScheduledJob job) throws InterruptedException;
    }

    private final Quorate quorate;

    private final StateCache stateCache;

    private final ConfigEditor configs;

    Actions(Quorate quorate, StateCache stateCache, ConfigEditor configs) {
        this.quorate = quorate;
        this.stateCache = stateCache;
        this.configs = configs;
    }

    /**
     * Performs the action that the page asks for, and returns a description of it.
     *
     * @throws OutcomeUnknownException if the backend did not confirm it within the operation timeout of the client
     */
    String act(Map<String, String> order) throws InterruptedException {
        String name = required(order, "name");
        String reason = required(order, "reason");
        // The page asks the operator to type the name, so that a click alone changes nothing.
        if (!required(order, "confirmed").equals(name)) {
            throw new IllegalArgumentException("type the name to confirm");
        }
        String action = required(order, "action");
        try {
            String done = perform(action, name, reason, order);
            log.warn("An operator: {}, because: {}", done, reason);
            return done;
        } catch (OutcomeUnknownException | InterruptedException e) {
            log.warn(
                    "An operator: {} {}, which was not confirmed and may have happened, because: {}",
                    action,
                    name,
                    reason);
            throw e;
        }
    }

    private String perform(String action, String name, String reason, Map<String, String> order)
            throws InterruptedException {
        return switch (action) {
            case "ask" -> ask(kind(order), name, reason);
            case "evict" -> evict(kind(order), name, number(order, "token"));
            case "publish", "promote", "rollback" -> configs.publish(order);
            case "withdraw" -> configs.withdraw(order);
            case "open" -> override(name, ManualOverride.forcedOpen(reason, OVERRIDE));
            case "disable" -> override(name, ManualOverride.disabled(reason, OVERRIDE));
            case "clear" -> clear(name);
            case "run" -> onJob(name, ScheduledJob::runNow, "asked for a run of " + name);
            case "pause" -> onJob(name, job -> job.pause(reason), "paused " + name);
            case "resume" -> onJob(name, ScheduledJob::resume, "resumed " + name);
            case "end" -> end(name);
            default -> throw new IllegalArgumentException("there is no such action");
        };
    }

    private static Kind kind(Map<String, String> order) {
        return Kind.valueOf(required(order, "kind"));
    }

    static long number(Map<String, String> order, String key) {
        return Long.parseLong(required(order, key));
    }

    static String required(Map<String, String> order, String key) {
        String value = order.get(key);
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException("the " + key + " is missing");
        }
        return value;
    }

    private String ask(Kind kind, String name, String reason) throws InterruptedException {
        int asked = switch (kind) {
            case LOCK -> quorate.lock(name).requestRevocation(reason);
            case READ_WRITE_LOCK -> quorate.readWriteLock(name).requestRevocation(reason);
            case SEMAPHORE -> quorate.semaphore(name).requestRevocation(reason);
            default -> throw new IllegalArgumentException("the holder of this kind cannot be asked");
        };
        return "asked " + asked + " holders of " + name + " to let go";
    }

    private String evict(Kind kind, String name, long token) throws InterruptedException {
        Optional<Contender> found = Optional.ofNullable(
                        stateCache.queues(kind).all().get(name))
                .stream()
                .flatMap(queue -> queue.all().stream())
                .filter(each -> each.token() == token)
                .findFirst();
        if (found.isEmpty()
                || !quorate.context().awaitForever(() -> quorate.admin().evict(found.get()))) {
            throw new IllegalArgumentException("this client has left in the meantime");
        }
        return "evicted " + found.get().owner() + " from " + name;
    }

    private String override(String name, ManualOverride override) throws InterruptedException {
        CircuitBreaker.overrideByName(quorate, name, override);
        return "overrode " + name + " for " + OVERRIDE.toMinutes() + " minutes: " + override.mode();
    }

    private String clear(String name) throws InterruptedException {
        CircuitBreaker.clearOverrideByName(quorate, name);
        return "ended the override of " + name;
    }

    private String onJob(String name, JobChange change, String done) throws InterruptedException {
        // It is not started, and so takes no part in the runs.
        try (ScheduledJob job = quorate.scheduledJob(name, after -> Optional.empty(), run -> {})) {
            change.apply(job);
        }
        return done;
    }

    private String end(String session) throws InterruptedException {
        SessionId id = new SessionId(Long.parseUnsignedLong(session, 16));
        quorate.context().awaitForever(() -> quorate.admin().endSession(id));
        stateCache.sessions.forget();
        return "ended session " + session;
    }
}
