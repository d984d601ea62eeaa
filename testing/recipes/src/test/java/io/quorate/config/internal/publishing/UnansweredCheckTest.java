package io.quorate.config.internal.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigModel;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Updates with default settings, while instances are running and none of them answers the check. */
final class UnansweredCheckTest extends ConfigModel {

    private static final String UNANSWERED = "no instance has checked it in time";

    record Limits(@DefaultValue("10") int max) {}

    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicBoolean hangs = new AtomicBoolean();

    private ConfigPublisher publisher;

    @BeforeEach
    void openPublisher() {
        publisher = open("operator").configPublisher(NAME);
    }

    @AfterEach
    void resumeCallbacks() {
        end.complete(true);
    }

    @Test
    void publishFailsAndNamesTheWayOut() throws InterruptedException {
        startHanging(watcher());

        assertThatThrownBy(() -> publisher.publish(max(5)))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContainingAll(UNANSWERED, "shop-1 did not answer", "force()");
        assertThatThrownBy(() -> publish(max(5))).hasMessageContaining(UNANSWERED);
        assertThatThrownBy(() -> publish(max(5).asCanaryFor(List.of("shop-1")))).hasMessageContaining(UNANSWERED);
        assertThat(publisher.check(max(5)).isAccepted()).isFalse();
        assertThat(publisher.read().revision()).isZero();

        assertThat(publish(max(5).force()).revision()).isEqualTo(1);
    }

    @Test
    void publishWorksAgainOnceTheSilentSessionHasEnded() {
        Quorate crashed = startHanging(watcher());
        assertThatThrownBy(() -> publish(max(5))).hasMessageContaining(UNANSWERED);

        model.cut(session(crashed));
        pass(60);

        assertThat(publish(max(5)).revision()).isEqualTo(1);
    }

    @Test
    void onlyAPlainRollbackNeedsNoAnswer() {
        publish(max(5));
        publish(max(6));
        startHanging(watcher());
        ConfigUpdate rollback = ConfigUpdate.rollbackTo(1);

        assertThatThrownBy(() -> publish(rollback.set("mxa", "1"))).hasMessageContaining(UNANSWERED);
        assertThatThrownBy(() -> publish(rollback.requireAnswer())).hasMessageContaining(UNANSWERED);
        assertThat(publish(rollback).revision()).isEqualTo(3);
    }

    @Test
    void instanceWithoutAStatusIsNotAsked() {
        startHanging(watcher().publishStatus(false));

        assertThat(publish(max(5)).revision()).isEqualTo(1);
    }

    /** The caller may occupy the only thread on which its own watcher could answer. */
    @Test
    void silentWatcherOfThePublishersOwnClientDoesNotStopIt() throws InterruptedException {
        ConfigPublisher own = startHanging(watcher()).configPublisher(NAME);

        assertThatThrownBy(() -> own.publish(max(5).requireAnswer())).hasMessageContaining(UNANSWERED);
        assertThat(own.publish(max(5)).check().orElseThrow().silent()).containsExactly("shop-1");
    }

    private static ConfigWatcher.Builder<Limits> watcher() {
        return ConfigWatcher.builder(NAME, Limits.class);
    }

    /** Starts an instance whose callbacks do not run before the test has ended. */
    private Quorate startHanging(ConfigWatcher.Builder<Limits> watcher) {
        Executor callbacks = virtualCallbacks("shop-1").orElseThrow();
        Quorate client = open(
                "shop-1",
                options -> options.callbackExecutor(task -> {
                    if (hangs.get()) {
                        end.thenRunAsync(task, callbacks);
                    } else {
                        callbacks.execute(task);
                    }
                }));
        watcher.start(client);
        pass(1);
        hangs.set(true);
        return client;
    }

    private Publication publish(ConfigUpdate update) {
        return await(publisher.publishAsync(update));
    }
}
