package io.quorate.samples.value;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.value.AtomicValue;
import io.quorate.value.ValueCodec;
import java.time.InstantSource;

/** Limits the calls per second of all processes that use the same name. Safe for use by many threads. */
public final class ClusterRateLimit {

    /** The number of permits that were requested in one second of the wall clock. */
    private record Window(long second, long requests) {

        static Window parse(Bytes bytes) {
            String[] fields = bytes.utf8().split(" ", 2);
            return new Window(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
        }

        Bytes format() {
            return Bytes.utf8(second + " " + requests);
        }

        /** Never returns to an earlier second, so a clock that is behind grants no extra permits. */
        Window withRequestAt(long now) {
            return now > second ? new Window(now, 1) : new Window(second, requests + 1);
        }
    }

    private final AtomicValue<Window> window;
    private final int permitsPerSecond;
    private final InstantSource clock;
    private volatile long exhaustedSecond = -1;

    /** Creates a limit. Pass {@link InstantSource#system()} as the clock, except in tests. */
    public ClusterRateLimit(Quorate quorate, String name, int permitsPerSecond, InstantSource clock) {
        this.window = quorate.atomicValue(name, ValueCodec.of(Window::format, Window::parse), new Window(0, 0));
        this.permitsPerSecond = permitsPerSecond;
        this.clock = clock;
    }

    /** Takes a permit, or returns false if this second has none left. Throws if the backend is unreachable. */
    public boolean tryAcquire() throws InterruptedException {
        long second = now();
        if (second == exhaustedSecond) {
            return false; // Further refusals in this second need no request.
        }
        if (window.updateAndGet(old -> old.withRequestAt(now())).requests() <= permitsPerSecond) {
            return true;
        }
        exhaustedSecond = second;
        return false;
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }
}
