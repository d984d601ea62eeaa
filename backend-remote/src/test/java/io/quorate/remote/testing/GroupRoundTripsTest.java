package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openCurator;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.recipe.RecipeState;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.junit.jupiter.api.Test;

/**
 * Counts the frames for joining a group of ten and reading its members, and compares them with Curator's group member
 * in the same run.
 */
@Full
class GroupRoundTripsTest {

    private static final int OTHERS = 10;

    @Test
    void joiningAGroupOfTenTakesAFewRequests() throws Exception {
        Counts ours;
        Counts ourChange;
        Counts theirs;
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate others = openQuorate(servers.connectString());
                Quorate client = openQuorate(proxy.connectString())) {
            for (int i = 0; i < OTHERS; i++) {
                others.joinGroup("workers", Bytes.utf8("10.0.0." + i));
            }
            Watcher<GroupSnapshot> outside = others.watchGroup("workers");
            outside.await(group -> group.size() == OTHERS, Duration.ofSeconds(10));
            client.context().session().get(10, TimeUnit.SECONDS);

            Recording joining = proxy.startCounting();
            Membership member = client.joinGroup("workers", Bytes.utf8("10.0.0.77"));
            Watcher<GroupSnapshot> group = client.watchGroup("workers");
            group.await(now -> now.size() == OTHERS + 1, Duration.ofSeconds(10));
            await().until(() -> member.state() == RecipeState.ACTIVE);
            ours = joining.stop();
            Recording changing = proxy.startCounting();
            others.joinGroup("workers", Bytes.EMPTY);
            group.await(now -> now.size() == OTHERS + 2, Duration.ofSeconds(10));
            ourChange = changing.stop();
        }
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                CuratorFramework others = openCurator(servers.connectString());
                CuratorFramework client = openCurator(proxy.connectString())) {
            List<GroupMember> members = new ArrayList<>();
            for (int i = 0; i < OTHERS; i++) {
                members.add(started(others, "other-" + i));
            }
            await().until(() -> members.get(0).getCurrentMembers().size() == OTHERS);

            Recording joining = proxy.startCounting();
            GroupMember member = started(client, "member");
            await().until(() -> members.get(0).getCurrentMembers().size() == OTHERS + 1);
            await().until(() -> member.getCurrentMembers().size() == OTHERS + 1);
            theirs = joining.stop();
            member.close();
            members.forEach(GroupMember::close);
        }

        // One joins, one watches the own entry, which no caller waits for, and three read the group.
        // A write and a read let the server catch up before that.
        assertThat(ours.requests()).as(ours.toString()).isLessThanOrEqualTo(7);
        assertThat(ours.writes()).as(ours.toString()).isEqualTo(2);
        assertThat(ourChange.requests()).as(ourChange.toString()).isOne();
        assertThat(theirs.requests()).as("the baseline is what we say it is").isEqualTo(27);
    }

    private static GroupMember started(CuratorFramework client, String name) {
        GroupMember member = new GroupMember(client, "/workers", name, "10.0.0.7".getBytes(UTF_8));
        member.start();
        return member;
    }
}
