package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.InvalidConfigException;
import io.quorate.leader.LeaderLatch;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short programs that users bring from other libraries. */
final class OrdinaryProgramsTest extends ModelClients {

    @Test
    void propertyHasItsDefaultUntilItIsPublished() throws InterruptedException {
        Quorate client = open("a");
        var config = client.watchConfig("pool");
        assertThat(config.current().value().getInt("size", 8)).isEqualTo(8);

        client.configPublisher("pool").publish(ConfigUpdate.create().set("size", " 16"));
        settle();

        assertThat(config.current().value().getInt("size", 8)).isEqualTo(16);
    }

    @Test
    void typedReadsConvertAsARecordDoes() {
        ConfigEntries entries = ConfigEntries.ofText(Map.of("n", "7", "on", "TRUE", "wait", "2m", "day", "friday"));

        assertThat(ConfigEntries.ofText(Map.of("pool/size", "2")).getInt("pool.size", 0))
                .isEqualTo(2);
        assertThat(entries.getLong("n", 0)).isEqualTo(7);
        assertThat(entries.getDouble("n", 0)).isEqualTo(7);
        assertThat(entries.getString("n", "")).isEqualTo("7");
        assertThat(entries.getBoolean("on", false)).isTrue();
        assertThat(entries.getDuration("wait", Duration.ZERO)).hasMinutes(2);
        assertThat(entries.get("day", DayOfWeek.class, DayOfWeek.MONDAY)).isEqualTo(DayOfWeek.FRIDAY);
        assertThatThrownBy(() -> entries.getInt("day", 0))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("day: the value is not an int")
                .hasMessageNotContaining("friday");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://pay.example.org", "a//b", "..", "orders/", "a/b"})
    void leadersAndConfigurationsTakeTheNamesOfLocks(String name) throws InterruptedException {
        Quorate client = open("a");
        client.leaderLatch(name).start();
        client.configPublisher(name).publish(ConfigUpdate.document("text"));

        Quorate other = open("b");
        assertThat(other.watchLeader(name).await(MINUTE)).isPresent();
        assertThat(other.watchConfig(name).current().value().getString(ConfigEntries.DOCUMENT, ""))
                .isEqualTo("text");
        assertThat(other.admin().watchConfigs().await(MINUTE)).containsOnlyKeys(name);
        assertThat(other.admin().watchConfigInstances().await(MINUTE)).containsOnlyKeys(name);
    }

    @Test
    void followerContinuesAfterTryAwaitAndLeadsLater() throws InterruptedException {
        LeaderLatch leader = open("a").leaderLatch("x");
        LeaderLatch follower = open("b").leaderLatch("x");
        leader.start();
        assertThat(leader.tryAwait(MINUTE)).isPresent();
        follower.start();

        assertThat(follower.tryAwait(MINUTE)).isEmpty();
        leader.close();
        assertThat(follower.tryAwait(MINUTE)).isPresent();
    }

    @Test
    void healthCheckOfAnIdleClientFollowsTheBackend() {
        Quorate client = open("a");
        assertThat(client.isConnected()).isTrue();

        fixture().stopService();
        eventually(() -> !client.isConnected(), "it sees the outage");
        fixture().startService();
        eventually(client::isConnected, "it reconnects");
        fixture().expire(session(client));
        time().advance(MINUTE);
        eventually(client::isConnected, "it opens another session");

        await(client.closeAsync());
        assertThat(client.isConnected()).isFalse();
    }

    @Test
    void healthCheckFailsOnceTheSessionIsNotProven() {
        Quorate client = open("a");
        Session session = session(client);

        // The client's threads do not run, so they cannot report a lost connection.
        fixture().pause(session, MINUTE.multipliedBy(2));
        time().advance(MINUTE);

        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(client.isConnected()).isFalse();
        time().advance(MINUTE);
        eventually(client::isConnected, "it opens another session");
    }

    @Test
    void readWriteViewBehavesLikeTheLockOfTheJdk() {
        ReentrantReadWriteLock control = new ReentrantReadWriteLock();
        ReadWriteLock view = open("a").readWriteLock("x").asJavaReadWriteLock();
        ReadWriteLock rival = open("b").readWriteLock("x").asJavaReadWriteLock();
        SplittableRandom random = new SplittableRandom(1);
        List<String> steps = new ArrayList<>();

        for (int i = 0; i < 500; i++) {
            boolean reads = random.nextBoolean();
            boolean locks = random.nextInt(3) == 0;
            steps.add((locks ? "+" : "-") + (reads ? "r" : "w"));

            assertThat(List.of(step(view, reads, locks), isFree(rival.readLock()), isFree(rival.writeLock())))
                    .as("after %s", steps)
                    .containsExactly(
                            step(control, reads, locks),
                            !control.isWriteLocked(),
                            !control.isWriteLocked() && control.getReadLockCount() == 0);
        }
    }

    private static boolean step(ReadWriteLock both, boolean reads, boolean locks) {
        Lock lock = reads ? both.readLock() : both.writeLock();
        if (locks) {
            return lock.tryLock();
        }
        try {
            lock.unlock();
            return true;
        } catch (IllegalMonitorStateException e) {
            return false;
        }
    }

    private static boolean isFree(Lock lock) {
        boolean isLocked = lock.tryLock();
        if (isLocked) {
            lock.unlock();
        }
        return isLocked;
    }
}
