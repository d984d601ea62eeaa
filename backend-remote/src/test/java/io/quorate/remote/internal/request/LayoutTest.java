package io.quorate.remote.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Clients of all releases must agree on the adapter's own nodes. */
final class LayoutTest {

    /** A client that counted creations in another stripe would let the others accept a node that was created again. */
    @Test
    void keysHaveTheStripesOfTheFirstRelease() {
        Layout layout = new Layout(new PathMapping(Key.of("/shop"), Key.ROOT).privateRoot(), path -> List.of());

        assertThat(Stream.of("/shop/config/prices", "/shop/atomic-longs/sold", "/shop/ids/orders")
                        .map(path -> layout.stripe(IncarnationStripes.stripeOf(path))))
                .containsExactly(
                        "/shop/quorate/incarnations/15",
                        "/shop/quorate/incarnations/1c",
                        "/shop/quorate/incarnations/1c");
    }
}
