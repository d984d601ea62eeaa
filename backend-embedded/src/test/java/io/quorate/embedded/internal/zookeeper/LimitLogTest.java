package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LimitLogTest {

    private final List<String> lines = new ArrayList<>();
    private long nanos;

    @Test
    void eachKindGetsOneLineAMinute() {
        LimitLog log = new LimitLog(lines::add, () -> nanos);
        log.warn("long path", "first");
        nanos += TimeUnit.MINUTES.toNanos(1) - 1;
        log.warn("long path", "too early");
        log.warn("disk", "another kind");
        assertThat(log.admit("disk")).isFalse();
        nanos++;
        log.warn("long path", "second");

        assertThat(lines).containsExactly("first", "another kind", "second");
    }
}
