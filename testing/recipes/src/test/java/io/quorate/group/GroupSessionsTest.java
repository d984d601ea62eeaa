package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.recipe.ModelClients;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A watcher of a group whose session ends while the group stays as it is. */
final class GroupSessionsTest extends ModelClients {

    @Test
    void newSessionReportsNoChangeOfAnUnchangedGroup() {
        Quorate member = open("member");
        Quorate observer = open("observer");
        assertThat(member.joinGroup("shop", Bytes.EMPTY)).hasToString("membership in group 'shop'");
        Watcher<GroupSnapshot> group = observer.watchGroup("shop");
        GroupSnapshot before = await(group.awaitAsync(members -> members.size() == 1));
        await(member.commitAsync(Commit.builder().create(Key.of("/other"), null).build()));

        fixture().expire(session(observer));
        time().advance(Duration.ofMinutes(1));

        assertThat(group.isConnected()).isTrue();
        assertThat(group.current()).isEqualTo(before);
    }
}
