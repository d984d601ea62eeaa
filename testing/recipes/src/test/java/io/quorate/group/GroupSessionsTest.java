package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A watcher of a group whose session ends while the group stays as it is. */
final class GroupSessionsTest extends RecipeContract {

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void newSessionReportsNoChangeOfAnUnchangedGroup() {
        Quorate member = open("member");
        Quorate observer = open("observer");
        assertThat(member.joinGroup("shop", Bytes.EMPTY)).hasToString("membership in group 'shop'");
        Watcher<GroupSnapshot> group = observer.watchGroup("shop");
        GroupSnapshot before = await(group.awaitAsync(members -> members.size() == 1));
        await(member.commitAsync(Commit.builder().create(Key.of("/other"), null).build()));

        model.expire(session(observer));
        model.time().advance(Duration.ofMinutes(1));

        assertThat(group.isConnected()).isTrue();
        assertThat(group.current()).isEqualTo(before);
    }
}
