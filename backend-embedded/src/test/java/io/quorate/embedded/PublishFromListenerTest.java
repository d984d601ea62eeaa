package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The only instance checks an update that one of its own listeners publishes and waits for. */
final class PublishFromListenerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    record Limits(int max) {}

    private Quorate quorate;
    private ConfigPublisher publisher;
    private ConfigWatcher<Limits> watcher;

    @BeforeEach
    void startInstance() throws InterruptedException {
        quorate = Quorate.open("embedded:");
        publisher = quorate.configPublisher("shop");
        publisher.publish(set("max", "1"));
        watcher = quorate.watchConfig("shop", Limits.class);
        quorate.admin().watchConfigInstances().await(all -> all.containsKey("shop"), LIMIT);
    }

    @AfterEach
    void stopInstance() {
        quorate.close();
    }

    @Test
    void validUpdateIsCheckedAndPublished() throws InterruptedException {
        FutureTask<ConfigCheck> check =
                inListener(() -> publisher.publish(set("max", "2")).check().orElseThrow());

        assertThat(check).succeedsWithin(LIMIT).hasToString("1 of 1 instances accept it");
        watcher.await(snapshot -> snapshot.value().max() == 2, LIMIT);
    }

    @Test
    void typoIsRefused() {
        assertThat(inListener(() -> publisher.publish(set("mxa", "2"))))
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(ConfigRefusedException.class)
                .withMessageContaining("mxa: unknown key");
    }

    @Test
    void canaryIsChecked() {
        assertThat(inListener(() -> publisher
                        .check(set("max", "2").asCanaryForPercent(1))
                        .answers()
                        .size()))
                .succeedsWithin(LIMIT)
                .isEqualTo(1);
    }

    @Test
    void repairAfterARejectionIsChecked() throws InterruptedException {
        FutureTask<ConfigCheck> repair = new FutureTask<>(() -> publisher.check(set("max", "still no number")));
        watcher.onRejection(rejection -> repair.run());

        publisher.publish(set("max", "no number").force());

        assertThat(repair).succeedsWithin(LIMIT).matches(check -> !check.isAccepted());
    }

    @Test
    void updateThatDoesNotBlockIsCheckedAfterTheListener() throws Exception {
        CompletableFuture<ConfigPublisher.Publication> typo =
                inListener(() -> publisher.publishAsync(set("mxa", "2"))).get();

        assertThat(typo).failsWithin(LIMIT).withThrowableThat().withMessageContaining("mxa: unknown key");
    }

    /** Runs a task in the first call of a new listener. */
    private <T> FutureTask<T> inListener(Callable<T> task) {
        FutureTask<T> once = new FutureTask<>(task);
        watcher.onChange(change -> once.run());
        return once;
    }

    private static ConfigUpdate set(String key, String value) {
        return ConfigUpdate.create().set(key, value);
    }
}
