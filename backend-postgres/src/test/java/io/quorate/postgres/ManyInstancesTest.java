package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.SessionState;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A check by more instances than the publisher follows with a watch. */
@Gate
final class ManyInstancesTest extends ServerTest {

    private static final int INSTANCES = 20;
    private static final int HANGS = -1;

    /** Instance number {@code size} refuses it. */
    public record Pool(int size) {}

    private final CompletableFuture<Boolean> mayAnswer = new CompletableFuture<>();
    private final Quorate operator = client("operator");
    private final ConfigPublisher pool = operator.configPublisher("pool");

    ManyInstancesTest() throws InterruptedException {
        pool.publish(size(100));
        Quorate application = client("application");
        for (int i = 0; i < INSTANCES; i++) {
            int number = i;
            ConfigWatcher.builder("pool", Pool.class)
                    .require(value -> value.size() == HANGS ? mayAnswer.join() : value.size() != number, "not mine")
                    .start(application);
        }
        eventually(() -> pool.status().instances().size() == INSTANCES);
    }

    @AfterEach
    void letAnswer() {
        mayAnswer.complete(true);
    }

    private static ConfigUpdate size(int size) {
        return ConfigUpdate.create().set("size", Integer.toString(size)).checkWithin(Duration.ofMinutes(10));
    }

    private CompletableFuture<ConfigCheck> beginHangingCheck() {
        CompletableFuture<ConfigCheck> check = pool.checkAsync(size(HANGS));
        eventually(() -> !server.query("select key from quorate.entries where key like '%candidate%'")
                .isEmpty());
        awaitRenewals(await(operator.context().session()), 1);
        return check;
    }

    @Test
    void eachAnswerCounts() {
        assertThat(await(pool.checkAsync(size(50))).isAccepted()).isTrue();
        for (int size : new int[] {0, INSTANCES - 1}) {
            ConfigCheck check = await(pool.checkAsync(size(size)));

            assertThat(check.answers()).hasSize(INSTANCES);
            assertThat(check.isAccepted()).isFalse();
        }
    }

    @Test
    void slowAnswersArriveThroughAWatch() {
        CompletableFuture<ConfigCheck> check = beginHangingCheck();

        eventually(() -> !server.query("select key from quorate.watches where key = '/config-status/pool'")
                .isEmpty());
        mayAnswer.complete(true);
        assertThat(await(check).answers()).hasSize(INSTANCES);
    }

    @Test
    void timeoutNamesTheSilentInstances() {
        ConfigCheck check = await(pool.checkAsync(size(HANGS).checkWithin(Duration.ofMillis(300))));

        assertThat(check.silent()).hasSize(INSTANCES);
    }

    @Test
    void checkBeginsAgainOnThePublishersNextSession() {
        var session = await(operator.context().session());
        CompletableFuture<ConfigCheck> check = beginHangingCheck();

        await(backend(server.dataSource()).endSession(session.id()));
        eventually(() -> session.state() == SessionState.EXPIRED);
        mayAnswer.complete(true);

        assertThat(await(check).answers()).hasSize(INSTANCES);
    }
}
