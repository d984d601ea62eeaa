package io.quorate.inspector;

import io.quorate.Admin;
import io.quorate.Admin.Kind;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.Watcher;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.Printable;
import io.quorate.job.JobControl;
import io.quorate.lease.Contender;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.WatchRefusals;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;

/**
 * Performs an operator's <i>order</i>, the fields of one request from the inspector's page, and logs it with its
 * reason. {@link Site} has checked the token before. Request threads call it concurrently.
 */
final class Actions {

    private static final Logger log = EscapingLogger.of(Actions.class);

    /** How long an override holds. After that, the breaker decides again by itself. */
    private static final Duration OVERRIDE = Duration.ofHours(1);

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
        // The page asks the operator to type the name, so that a click alone changes nothing. It shows escapes.
        if (!Printable.printable(required(order, "confirmed"), Integer.MAX_VALUE)
                .equals(Printable.printable(name, Integer.MAX_VALUE))) {
            throw new IllegalArgumentException("type the name to confirm");
        }
        String action = required(order, "action");
        try {
            String done = perform(action, name, reason, order);
            log.warn("An operator: {}, because: {}", done, reason);
            stateCache.audit.forget();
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
        Admin admin = quorate.admin().asOperator(operator(order), reason);
        return switch (action) {
            case "ask" -> ask(admin, kind(order), name, reason);
            case "evict" -> evict(admin, kind(order), name, number(order, "token"));
            case "publish", "promote", "rollback" -> configs.publish(admin, order);
            case "withdraw" -> configs.withdraw(admin, order);
            case "open" -> override(admin, name, ManualOverride.forcedOpen(reason, OVERRIDE));
            case "disable" -> override(admin, name, ManualOverride.disabled(reason, OVERRIDE));
            case "clear" -> clear(admin, name);
            case "clear-permits" -> clearPermits(admin, name);
            case "run" -> {
                JobControl.of(admin, name).runNow();
                yield "asked for a run of " + name;
            }
            case "pause" -> {
                JobControl.of(admin, name).pause(reason);
                yield "paused " + name;
            }
            case "resume" -> {
                JobControl.of(admin, name).resume();
                yield "resumed " + name;
            }
            case "end" -> end(admin, name);
            default -> throw new IllegalArgumentException("there is no such action");
        };
    }

    /** Returns the name that the operator has typed. The inspector has no login, and its token names no person. */
    static String operator(Map<String, String> order) {
        String name = order.getOrDefault("operator", "").strip();
        return name.isEmpty() ? "inspector" : name + " (inspector)";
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

    private static String ask(Admin admin, Kind kind, String name, String reason) throws InterruptedException {
        int asked = switch (kind) {
            case LOCK -> DistributedLock.builder(name).build(admin).requestRevocation(reason);
            case READ_WRITE_LOCK ->
                DistributedReadWriteLock.builder(name).build(admin).requestRevocation(reason);
            case SEMAPHORE -> semaphore(admin, name).requestRevocation(reason);
            default -> throw new IllegalArgumentException("the holder of this kind cannot be asked");
        };
        return "asked " + asked + " holders of " + name + " to let go";
    }

    /** Returns a semaphore for its holders and its override, which do not depend on the permits in the code. */
    private static DistributedSemaphore semaphore(Admin admin, String name) {
        return DistributedSemaphore.builder(name, 1).build(admin);
    }

    private static String clearPermits(Admin admin, String name) throws InterruptedException {
        if (!semaphore(admin, name).clearOverride()) {
            throw new IllegalArgumentException(name + " has no override");
        }
        return "ended the override of the permits of " + name;
    }

    private String evict(Admin admin, Kind kind, String name, long token) throws InterruptedException {
        Optional<Contender> found = Optional.ofNullable(
                        stateCache.queues(kind).all().get(name))
                .stream()
                .flatMap(queue -> queue.all().stream())
                .filter(each -> each.token() == token)
                .findFirst();
        if (found.isEmpty() || !admin.evict(found.get())) {
            throw new IllegalArgumentException("this client has left in the meantime");
        }
        return "evicted " + found.get().owner() + " from " + name;
    }

    private String override(Admin admin, String name, ManualOverride override) throws InterruptedException {
        String before = overrideOf(name).map(former -> "; it was " + former).orElse("");
        CircuitBreaker.overrideByName(admin, name, override);
        return "overrode " + name + " for " + OVERRIDE.toMinutes() + " minutes: " + override.mode() + before;
    }

    private String clear(Admin admin, String name) throws InterruptedException {
        String before = overrideOf(name).orElseThrow(() -> new IllegalArgumentException(name + " has no override"));
        CircuitBreaker.clearOverrideByName(admin, name);
        return "ended the override of " + name + "; it was " + before;
    }

    /** Describes the override of a breaker. It asks the backend, because the page may be behind. */
    private Optional<String> overrideOf(String name) throws InterruptedException {
        try (Watcher<SortedMap<String, BreakerSnapshot>> all = quorate.admin().watchCircuitBreakers()) {
            BreakerSnapshot breaker = WatchRefusals.awaitUnlessRefused(
                            all, quorate.context().operationTimeout())
                    .get(Sections.breakerName(quorate, name));
            return Optional.ofNullable(breaker)
                    .flatMap(BreakerSnapshot::override)
                    .map(override -> override.mode() + ": " + override.reason());
        }
    }

    private String end(Admin admin, String session) throws InterruptedException {
        SessionId id = new SessionId(Long.parseUnsignedLong(session, 16));
        admin.endSession(id);
        stateCache.sessions.forget();
        return "ended session " + session;
    }
}
