package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.InMemoryNetwork;
import io.quorate.embedded.internal.transport.LoopDriver;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps three members by hand. Of members with equal logs, the one with the largest id wins an election. */
final class DiskGuardTest {

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, MemberSlot> slots = new HashMap<>();
    private final List<Member> members = new ArrayList<>();
    private boolean blocked;

    private Member start(int id, UnaryOperator<MemberStore> storage) {
        MemberSettings settings = TestSettings.of(id, List.of(1, 2, 3));
        MemberSlot slot = slots.computeIfAbsent(id, absent -> new MemberSlot(id, null, 1, LoopDriver.NONE));
        slot.start(settings, network, storage, () -> {});
        Member member = slot.member().orElseThrow();
        members.add(member);
        return member;
    }

    /** Returns a store that does not finish its first append, so that all later operations wait. */
    private MemberStore blocking(MemberStore store, boolean stalls) {
        StoreHealth health = new StoreHealth(StoreHealth.GOOD.space(), !stalls, stalls, stalls, Optional.empty());
        return (MemberStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberStore.class}, (proxy, method, arguments) -> {
                    blocked |= method.getName().equals("append");
                    if (!blocked) {
                        return method.invoke(store, arguments);
                    }
                    return method.getName().equals("health") ? health : null;
                });
    }

    private void tick() {
        boolean worked = true;
        while (worked) {
            worked = false;
            for (Member member : members) {
                worked |= member.runOnce();
            }
        }
        members.forEach(Member::tick);
    }

    private int ticksUntil(BooleanSupplier condition) {
        int ticks = 0;
        for (; !condition.getAsBoolean(); ticks++) {
            assertThat(ticks).isLessThan(1_000);
            tick();
        }
        return ticks;
    }

    /** Gives members 2 and 3 a log, so that the next leader has to read it for member 1. */
    private void runWithoutTheFirst() {
        Member second = start(2, store -> store);
        Member third = start(3, store -> store);
        ticksUntil(() -> second.isServing() && third.isServing());
        members.forEach(Member::kill);
        ticksUntil(() -> second.isReleased() && third.isReleased());
        members.clear();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void othersTakeOverSoonIfANewLeadersDiskFillsOrStalls(boolean stalls) {
        runWithoutTheFirst();
        Member first = start(1, store -> store);
        Member second = start(2, store -> store);
        start(3, store -> blocking(store, stalls));

        int ticks = ticksUntil(() -> first.takesWrites() || second.takesWrites());

        assertThat(blocked).isTrue();
        assertThat(ticks).isLessThan(first.settings.zab().electionTicks());
    }
}
