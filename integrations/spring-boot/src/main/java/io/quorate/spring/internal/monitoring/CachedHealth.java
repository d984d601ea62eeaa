package io.quorate.spring.internal.monitoring;

import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Quorate;
import io.quorate.spi.BackendView;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Asks the backend for its health, and keeps the answer for {@value #KEPT_SECONDS} seconds. The health indicators for
 * Spring Boot 3 and 4 convert the report to their own types. Thread-safe, but concurrent callers may each ask.
 */
final class CachedHealth {

    private static final long LIMIT_MILLIS = 2_000;
    private static final long KEPT_SECONDS = 5;

    /**
     * The health at one moment.
     *
     * @param details what the health endpoint shows, if it may show details
     */
    record Report(boolean isUp, Map<String, Object> details, long atNanos) {}

    /** Adds details that only some backends have. */
    @FunctionalInterface
    interface Details {
        Map<String, Object> get();
    }

    private final Quorate quorate;
    private final List<Details> extras;
    private final Ticker ticker;
    private final AtomicReference<@Nullable Report> last = new AtomicReference<>();

    CachedHealth(Quorate quorate, List<Details> extras, Ticker ticker) {
        this.extras = extras;
        this.quorate = quorate;
        this.ticker = ticker;
    }

    /** Returns the last report if it is recent, and otherwise waits for a new one. */
    Report report() {
        Report known = last.get();
        if (known != null
                && ticker.nanos() - known.atNanos()
                        < Duration.ofSeconds(KEPT_SECONDS).toNanos()) {
            return known;
        }
        Report asked = ask();
        last.set(asked);
        return asked;
    }

    private Report ask() {
        // During an outage, a long wait would fail the probe of a load balancer, which often has one second.
        Session session = quorate.context().openSession();
        long limit = session != null && session.state() == SessionState.CONNECTED ? LIMIT_MILLIS : LIMIT_MILLIS / 4;
        try {
            BackendView view = Blocking.get(quorate.admin().describeAsync(), limit, TimeUnit.MILLISECONDS);
            Map<String, Object> members = new LinkedHashMap<>();
            view.members().forEach(member -> members.put(member.name(), details(member)));
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("backend", view.kind());
            view.cluster().ifPresent(name -> details.put("cluster", name));
            view.failuresTolerated().ifPresent(count -> details.put("failuresTolerated", count));
            details.put("members", members);
            extras.forEach(extra -> details.putAll(extra.get()));
            Optional<String> error = view.available() ? refusal() : Optional.of("the backend is not available");
            error.ifPresent(why -> details.put("error", why));
            return report(error.isEmpty(), details);
        } catch (TimeoutException e) {
            return report(false, Map.of("error", "no answer within " + limit + " ms"));
        } catch (ExecutionException e) {
            return report(false, Map.of("error", String.valueOf(e.getCause())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return report(false, Map.of("error", "interrupted"));
        }
    }

    private static Map<String, Object> details(BackendView.Member member) {
        Map<String, Object> details = new LinkedHashMap<>();
        member.address().ifPresent(address -> details.put("address", address));
        details.put("role", member.role().name().toLowerCase(Locale.ROOT));
        member.behind().ifPresent(behind -> details.put("behind", behind));
        member.alert().ifPresent(alert -> details.put("alert", alert));
        return details;
    }

    /** Returns why a backend that serves refuses this client's namespace. */
    private Optional<String> refusal() throws InterruptedException {
        try {
            Blocking.get(quorate.context().session(), LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.ofNullable(e.getCause())
                    .filter(cause -> Reason.MOVED.isReasonOf(cause) || Reason.RESTORING.isReasonOf(cause))
                    .map(Throwable::getMessage);
        }
    }

    private Report report(boolean isUp, Map<String, Object> details) {
        return new Report(isUp, details, ticker.nanos());
    }
}
