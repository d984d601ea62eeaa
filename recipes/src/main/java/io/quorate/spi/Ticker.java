package io.quorate.spi;

import io.quorate.ForAuthors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A source of elapsed time, the only one that recipes know.
 *
 * <p>Readings never decrease and are comparable with each other only, by their difference.
 */
@FunctionalInterface
@ForAuthors
public interface Ticker {

    /** Returns the current reading in nanoseconds. May be called by any thread. */
    long nanos();

    /**
     * Returns a reading by which to measure how long a call took, in nanoseconds, comparable with other readings of
     * this kind only. It may leave out the time that the machine was suspended, and is then cheaper than
     * {@link #nanos()}. May be called by any thread.
     */
    default long awakeNanos() {
        return nanos();
    }

    /**
     * Returns the wall clock, in milliseconds since 1970. It may jump and differ between machines. Use it only for time
     * during which no process ran, and never for a lease. May be called by any thread.
     */
    default long wallMillis() {
        return System.currentTimeMillis();
    }

    /** Returns a ticker for virtual time, whose wall clock follows the given nanoseconds. */
    static Ticker virtual(LongSupplier nanos) {
        return new Ticker() {
            @Override
            public long nanos() {
                return nanos.getAsLong();
            }

            @Override
            public long wallMillis() {
                return TimeUnit.NANOSECONDS.toMillis(nanos());
            }
        };
    }

    /**
     * Returns a ticker of this machine that also counts the time that the machine was suspended.
     *
     * <p>It follows {@link System#nanoTime()} and adds whatever the wall clock ran ahead of it. A virtual machine that
     * is put to sleep may stop the one, a jump of the wall clock moves the other; following the faster of the two only
     * ever shortens what is derived from it.
     */
    static Ticker system() {
        return new SystemTicker(System::nanoTime, System::currentTimeMillis);
    }
}
