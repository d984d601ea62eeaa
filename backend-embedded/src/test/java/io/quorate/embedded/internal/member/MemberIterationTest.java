package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A member sends its messages at the end of an iteration, after others have got their results. */
class MemberIterationTest {

    private final List<String> asked = new ArrayList<>();

    private final class Failing implements Transport {
        @Override
        public void open(Runnable onArrival) {}

        @Override
        public @Nullable Arrival poll() {
            asked.add("poll");
            throw new IllegalStateException("planned");
        }

        @Override
        public void send(long connection, PeerMessage message) {}

        @Override
        public void gather() {
            asked.add("gather");
        }

        @Override
        public void flush() {
            asked.add("flush");
        }

        @Override
        public void close(long connection) {}

        @Override
        public void reconnect() {}

        @Override
        public void shutdown() {
            asked.add("shutdown");
        }
    }

    @Test
    void sentMessagesLeaveAlthoughTheIterationFails() {
        MemberSettings settings = TestSettings.of(1, List.of(1, 2));
        MemberSlot slot = new MemberSlot(1, null, 1, LoopDriver.NONE);
        slot.start(settings, id -> new Failing(), store -> store, () -> {});
        Member member = slot.member().orElseThrow();
        assertThat(member.runOnce(() -> asked.add("before sending"))).isTrue();
        assertThat(member.lifecycle()).isEqualTo(Lifecycle.HALTED);
        assertThat(asked).containsExactly("gather", "poll", "shutdown", "before sending", "flush");
    }
}
