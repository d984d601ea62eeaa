package io.quorate.samples.support;

import io.quorate.spi.Ticker;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Prints what happens, when, and to whom; one line each. */
public final class Timeline {

    private final Ticker ticker = Ticker.system();
    private final long start = ticker.nanos();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @SuppressWarnings("AnnotateFormatMethod") // Without details, the text is no format.
    public void tell(String who, String what, @Nullable Object... details) {
        String happened = details.length == 0 ? what : String.format(Locale.ROOT, what, details);
        lines.add(who + " " + happened);
        System.out.printf(Locale.ROOT, "%6.2f s  %-8s %s%n", (ticker.nanos() - start) / 1e9, who, happened);
    }

    /** Returns what was reported so far, without the times. */
    public List<String> lines() {
        return List.copyOf(lines);
    }
}
