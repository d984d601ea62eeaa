package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member halts only if its data is at risk, and then callers learn the cause. */
@Timeout(120)
@Gate
final class HaltTest {

    @Test
    void membersServeWhileTheFreeSpaceIsUnknown(@TempDir Path directory) {
        try (DurableEnsemble ensemble = DurableEnsemble.patient(directory.resolve("data"), 3)) {
            List.of(1, 2, 3).forEach(id -> ensemble.disk(id).failSpaceQuery());
            ensemble.start().write("a", "1");
            ensemble.eventually(() -> ensemble.alerts(1).toString().contains("Mount point not found"), "an alert");

            ensemble.disk(1).healAll();

            ensemble.eventually(() -> ensemble.alerts(1).isEmpty(), "the alert ends");
        }
    }

    @Test
    void lowFigureDoesNotOutliveAFailedQuery(@TempDir Path directory) {
        try (DurableEnsemble ensemble =
                DurableEnsemble.in(directory.resolve("data"), 1).start()) {
            ensemble.disk(1).setUsable(1000);
            ensemble.eventually(() -> ensemble.alerts(1).toString().contains("little disk space"), "an alert");

            ensemble.disk(1).failSpaceQuery();

            ensemble.eventually(() -> ensemble.alerts(1).toString().contains("without a reserve"), "another alert");
            await().atMost(MemberTrio.LIMIT).ignoreExceptions().untilAsserted(() -> ensemble.write("a", "1"));
            assertThat(ensemble.read("a")).contains("1");
        }
    }

    @Test
    void openClientLearnsWhyTheMemberHalted() throws InterruptedException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start()) {
            Quorate client = Quorate.open(ensemble.backend());
            ensemble.host().onLoop(() -> {
                ensemble.host().members().forEach(member -> member.halt("Too many open files"));
                return true;
            });

            List<ThrowingCallable> calls = List.of(
                    () -> client.lock("orders").tryAcquire(),
                    () -> client.lock("orders").acquire(),
                    () -> client.configPublisher("pool").status());
            for (ThrowingCallable call : calls) {
                assertThatThrownBy(call)
                        .hasMessageContainingAll("member 1 has halted", "Too many open files", "restart the process")
                        .isInstanceOf(BackendUnavailableException.class);
            }
            client.closeAsync();
        }
    }

    @Test
    @Full
    void waiterForALockLearnsWhyTheMemberHalted(@TempDir Path directory) throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 1)) {
            EnsembleMember member =
                    trio.start(trio.config(1).toBuilder().bootstrap(true).build());
            Quorate client =
                    Quorate.builder().sessionTimeout(Duration.ofSeconds(4)).open(member.backend());
            client.lock("orders").acquire();
            CompletableFuture<?> waiter = client.lock("orders").acquireAsync();
            await().until(() -> client.lock("orders").view().all().size() == 2);

            member.host().onLoop(() -> {
                member.host().members().forEach(each -> each.halt("Too many open files"));
                return true;
            });

            assertThatThrownBy(() -> waiter.get(30, TimeUnit.SECONDS))
                    .hasMessageContainingAll("member 1 has halted", "Too many open files", "restart the process");
            client.close();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void waitingCallersLearnWhyTheMemberHalted(@TempDir Path directory) throws Exception {
        Duration day = Duration.ofDays(1);
        try (MemberTrio trio = new MemberTrio(directory, 3)) {
            EnsembleMember alone = trio.start(trio.config(1).toBuilder()
                    .bootstrap(false)
                    .connectionTimeout(Duration.ofMinutes(10))
                    .build());

            Files.move(trio.directory(1), directory.resolve("gone"));

            assertThatThrownBy(() -> alone.awaitServing(day))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContainingAll("member 1 has halted", "finding the directory");
            assertThatThrownBy(() -> Quorate.open(alone.backend()))
                    .hasMessageContainingAll("member 1 has halted", "finding the directory");
        }
    }
}
