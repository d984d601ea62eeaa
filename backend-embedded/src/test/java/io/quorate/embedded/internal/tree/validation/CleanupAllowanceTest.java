package io.quorate.embedded.internal.tree.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.Fixture;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state above its limit takes a few more tickets, and no data. */
final class CleanupAllowanceTest {

    private static final long LIMIT = 2 << 20;
    private static final String OWN = "application";
    private static final String PORT = SessionView.PORT_OWNER + "10.0.0.1";

    private final Fixture leader = new Fixture();
    private final long writer = leader.open();

    @BeforeEach
    void lowerTheLimit() {
        for (int i = 0; i < 5; i++) {
            leader.run(leader.write(writer, Fixture.commit().create(Key.of("/" + i), Bytes.of(new byte[500_000]))));
        }
        leader.validator.limitTo(LIMIT);
    }

    private long open(String owner) {
        leader.run(new Request.OpenSession(leader.openRequest().password(), 1_000, owner));
        return leader.state.appliedIndex();
    }

    private boolean isRefused(Request request) {
        return leader.run(request) instanceof Result.LimitExceeded;
    }

    /** Creates tickets until the leader refuses one, and returns their number. */
    private int fill(String owner, long session) {
        if (owner.equals(PORT)) {
            leader.run(leader.create(session, "/q", CreateMode.CONTAINER, 0));
        }
        int tickets = 0;
        while (!isRefused(
                owner.equals(PORT)
                        ? leader.create(session, "/q/t", CreateMode.EPHEMERAL_SEQUENTIAL, 0)
                        : leader.enqueue(session, "/q"))) {
            assertThat(++tickets).isLessThan(100);
        }
        return tickets;
    }

    @ParameterizedTest
    @ValueSource(strings = {OWN, PORT})
    void ticketsAreBoundedAndOneSessionCannotTakeAll(String owner) {
        long before = leader.state.totalBytes();
        assertThat(fill(owner, open(owner))).isGreaterThan(4);
        assertThat(fill(owner, open(owner))).isEqualTo(4);
        for (int i = 0; i < 20; i++) {
            fill(owner, open(owner));
        }

        assertThat(leader.state.totalBytes() - before).isLessThanOrEqualTo(LIMIT / 128);
        String other = owner.equals(PORT) ? OWN : PORT;
        assertThat(fill(other, open(other))).isGreaterThan(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {OWN, PORT})
    void deletedTicketsAndContainersFreeTheirRoom(String owner) {
        for (int i = 0; i < 30; i++) {
            long session = open(owner);
            assertThat(fill(owner, session)).isGreaterThan(4);
            leader.run(new Request.CloseSession(session, true));
            leader.run(new Request.Reap(List.of("/q")));
        }
    }

    @Test
    void deletionByOthersFreesTheRoomOnlyBelowTheLimit() {
        long session = open(PORT);
        fill(PORT, session);
        leader.run(leader.write(writer, Fixture.commit().delete(Key.of("/0"))));
        assertThat(fill(PORT, session)).isZero();

        leader.run(leader.write(writer, Fixture.commit().delete(Key.of("/1"))));
        leader.validator.limitTo(LIMIT * 3 / 4);

        assertThat(fill(PORT, session)).isPositive();
    }

    @Test
    void dataAndLargeTicketsStayRefused() {
        Key key = Key.of("/new");
        long before = leader.state.totalBytes();

        assertThat(List.<Request>of(
                        leader.write(writer, Fixture.commit().create(key, null)),
                        leader.write(writer, Fixture.commit().update(Key.of("/0"), Bytes.of(new byte[500_001]))),
                        leader.write(writer, Fixture.commit().createOwned(key, Bytes.of(new byte[4_096]))),
                        leader.create(open(PORT), "/new", CreateMode.PERSISTENT, 0)))
                .allMatch(this::isRefused);
        assertThat(leader.state.totalBytes()).isEqualTo(before);
    }

    @Test
    void replacementThatLosesARaceReportsTheConflict() {
        assertThat(leader.run(leader.write(
                        writer, Fixture.commit().create(Key.of("/new"), null).delete(Key.of("/gone")))))
                .isEqualTo(new Result.Failed(Result.Reason.NO_SUCH_KEY, 1));
    }
}
