package io.quorate.config.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.config.Secret;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The check before a publish, canaries, and the start on a refused revision, with instances of two releases. */
abstract class ConfigRolloutContract extends ConfigPublisherContract {

    /** The record of the next release. */
    record NextLimits(int min, int max, @DefaultValue("0") int burst, Optional<Secret> pin) {}

    @Test
    void typoIsRefusedWithTheReasonOfEachInstance() {
        Quorate operator = open("operator");
        long good = publish(operator, limits(1, 5)).revision();
        present("a");
        present("b");
        next("c");

        ConfigCheck check = refused(operator, ConfigUpdate.create().set("mxa", "7"));

        assertThat(check.reasons())
                .containsExactly(
                        "a, b: mxa: unknown key; there are min, max, timeout",
                        "c: mxa: unknown key; there are min, max, burst, pin");
        assertThat(await(operator.configPublisher(NAME).readAsync()).revision()).isEqualTo(good);
        eventually(
                () -> children(operator, "/config") == 1 && children(operator, "/config-status") == 3,
                "the candidate is gone");
    }

    @Test
    void oneRefusalStopsAPublishOfAnySize() {
        Quorate operator = open("operator");
        publish(operator, limits(1, 5));
        present("a");
        ConfigWatcher<NextLimits> accepting = next("b");
        String large = "x".repeat(200_000);

        ConfigCheck check = refused(
                operator, limits(9, 5).set("pin", large).set("later", large).forLaterRelease("later"));

        assertThat(check.reasons()).containsExactly("a: min is above max");
        assertThat(check.plainKeys()).containsExactly("max", "min");
        assertThat(accepting.current().value().min()).isEqualTo(1);
    }

    @Test
    void olderReleaseStartsWithAKeyOfTheNewerOne() {
        Quorate operator = open("operator");
        publish(operator, limits(1, 5));
        present("a");
        next("b");

        ConfigPublisher.Publication published = publish(operator, limits(1, 6).set("burst", "3"));

        assertThat(published.check().orElseThrow()).hasToString("2 of 2 instances accept it");
        ConfigSnapshot<Limits> restarted =
                await(present("a").awaitAsync(snapshot -> snapshot.value().max() == 6));
        assertThat(restarted.ignoredKeys()).containsExactly("burst");
    }

    @Test
    void instanceStartsOnTheNewestRevisionThatItAccepts() {
        Quorate operator = open("operator");
        publish(operator, limits(1, 4));
        long good = publish(operator, limits(1, 5)).revision();
        publish(operator, limits(8, 5));
        long bad = publish(operator, limits(9, 5)).revision();

        ConfigWatcher<Limits> watcher = present("a");

        assertThat(watcher.current().revision()).isEqualTo(good);
        String behind = "0 of 1 instances accepted revision " + bad + "; a kept " + good + ": min is above max";
        eventually(() -> status(operator.configPublisher(NAME)).toString().equals(behind), "the status shows it");
    }

    @Test
    void canaryReachesOneInstanceUntilItIsWithdrawnOrPromoted() {
        Quorate operator = open("operator");
        ConfigPublisher publisher = operator.configPublisher(NAME);
        publish(operator, limits(1, 5));
        List<Integer> ofA = maxima(present("a"));
        List<Integer> ofB = maxima(present("b"));

        publish(operator, limits(1, 6).asCanaryFor(List.of("b")));
        eventually(() -> status(publisher).onCanary().size() == 1, "one instance runs the canary");
        assertThat(await(publisher.withdrawCanaryAsync())).isTrue();
        eventually(() -> status(publisher).upToDate().size() == 2, "it has returned");
        long canary = publish(operator, limits(1, 7).asCanaryFor(List.of("b"))).revision();
        eventually(() -> ofB.contains(7), "the second canary arrives");
        publish(operator, ConfigUpdate.promote(canary));
        eventually(() -> status(publisher).upToDate().size() == 2, "both run it");

        assertThat(ofA).containsExactly(5, 7);
        assertThat(ofB).containsExactly(5, 6, 5, 7);
        assertThat(await(publisher.withdrawCanaryAsync())).isFalse();
    }

    @Test
    void rolloutEndsAtTheFirstUnhealthyInstance() {
        Quorate operator = open("operator");
        ConfigPublisher publisher = operator.configPublisher(NAME);
        publish(operator, limits(1, 5));
        List<Integer> ofA = maxima(unhealthyAt(13, "a"));
        List<Integer> ofB = maxima(unhealthyAt(13, "b"));
        Rollout plan = Rollout.inStages("1,100%").bake(Duration.ofMillis(50));

        assertThatThrownBy(() -> await(publisher.rollOutAsync(limits(1, 13), plan)))
                .isInstanceOf(RolloutWithdrawnException.class)
                .hasMessage("the rollout of revision 2 was withdrawn: a is unhealthy: no order succeeds");
        assertThat(status(publisher)).hasToString("2 of 2 instances accepted revision 1");

        assertThat(await(publisher.rollOutAsync(limits(1, 7), plan)).revision()).isEqualTo(3);
        assertThat(status(publisher)).hasToString("2 of 2 instances accepted revision 3");
        assertThat(ofA).containsExactly(5, 13, 5, 7);
        assertThat(ofB).containsExactly(5, 7);
    }

    @Test
    void rolloutReplacesAStoppedUserOfTheChange() {
        Quorate operator = open("operator");
        ConfigPublisher publisher = operator.configPublisher(NAME);
        publish(operator, limits(1, 5));
        ConfigWatcher<Limits> older = present("a");
        ConfigWatcher<NextLimits> first = next("b");
        ConfigWatcher<NextLimits> second = next("c");
        Rollout plan = Rollout.inStages("1").bake(Duration.ofHours(1));

        var rollout = publisher.rollOutAsync(ConfigUpdate.create().set("burst", "3"), plan);
        await(first.awaitAsync(snapshot -> snapshot.revision() == 2));
        first.close();
        await(second.awaitAsync(snapshot -> snapshot.revision() == 2));
        second.close();

        assertThatThrownBy(() -> await(rollout)).isInstanceOf(RolloutWithdrawnException.class);
        assertThat(older.current().revision()).isEqualTo(1);
        assertThat(await(publisher.historyAsync()).get(0).withdrawal())
                .contains("c has stopped; with 2 stops in one stage, the change may be the cause");
    }

    private ConfigWatcher<Limits> unhealthyAt(int max, String owner) {
        CompletableFuture<ConfigWatcher<Limits>> self = new CompletableFuture<>();
        self.complete(started(
                owner,
                limitsWatcher()
                        .healthCheck(() -> self.join().current().value().max() == max
                                ? List.of("no order succeeds")
                                : List.of())));
        return self.join();
    }

    private List<Integer> maxima(ConfigWatcher<Limits> watcher) {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> seen.add(change.after().value().max()));
        eventually(() -> !seen.isEmpty(), "the listener is registered");
        return seen;
    }

    private ConfigWatcher<Limits> present(String owner) {
        return started(owner, limitsWatcher());
    }

    private ConfigWatcher<NextLimits> next(String owner) {
        return started(owner, ConfigWatcher.builder(NAME, NextLimits.class));
    }

    private <T> ConfigWatcher<T> started(String owner, ConfigWatcher.Builder<T> builder) {
        Quorate client = open(owner);
        catchUp(client);
        ConfigWatcher<T> watcher = builder.start(client);
        first(watcher);
        eventually(
                () -> status(client.configPublisher(NAME)).instances().stream()
                        .anyMatch(instance -> instance.owner().equals(owner)),
                "the status lists the instance");
        return watcher;
    }

    private ConfigCheck refused(Quorate client, ConfigUpdate update) {
        return catchThrowableOfType(
                        ConfigRefusedException.class, () -> publish(client, update.checkWithin(Duration.ofMinutes(1))))
                .check();
    }

    private int children(Quorate client, String root) {
        return await(session(client).list(Key.of(root + "/shop~/orders"), Listing.Content.KEYS, Read.LATEST))
                .keys()
                .size();
    }
}
