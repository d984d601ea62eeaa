package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.spi.BackendView;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Asks the backend for its health, at most every {@value #KEPT_SECONDS} seconds. Spring Boot 3 and 4 have different
 * types for the answer, so each has its own indicator.
 */
final class CachedHealth {

    private static final long LIMIT_SECONDS = 2;
    private static final long KEPT_SECONDS = 5;

    /**
     * The health at one moment.
     *
     * @param details what the health endpoint shows, if it may show details
     */
    record Report(boolean isUp, Map<String, Object> details, long atNanos) {}

    private final Quorate quorate;
    private final Ticker ticker;
    private final AtomicReference<@Nullable Report> last = new AtomicReference<>();

    CachedHealth(Quorate quorate, Ticker ticker) {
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
        try {
            BackendView view = quorate.admin().describe().get(LIMIT_SECONDS, TimeUnit.SECONDS);
            Map<String, String> members = new LinkedHashMap<>();
            view.members()
                    .forEach(member ->
                            members.put(member.name(), member.role().name().toLowerCase(Locale.ROOT)));
            return report(view.available(), Map.of("backend", view.kind(), "members", members));
        } catch (TimeoutException e) {
            return report(false, Map.of("error", "no answer within " + LIMIT_SECONDS + " s"));
        } catch (ExecutionException e) {
            return report(false, Map.of("error", String.valueOf(e.getCause())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return report(false, Map.of("error", "interrupted"));
        }
    }

    private Report report(boolean isUp, Map<String, Object> details) {
        return new Report(isUp, details, ticker.nanos());
    }
}
