package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Admin;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Progress;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.recipes.UserCodeTable.Row;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The rows of {@link UserCodeTest} for a restore. A callback that throws ends it, and a second attempt succeeds. */
final class BackupCallbacks {

    private BackupCallbacks() {}

    static List<Row> rows() {
        return List.of(
                row("clock", (user, it) -> it.clock(() -> user.returning(user.now()))),
                row("confirmation", (user, it) -> it.confirmation(loss -> user.returning(true))),
                row("onDoubt", (user, it) -> it.onDoubt((doubt, finding) -> user.returning(true))),
                row("notices", (user, it) -> it.notices(line -> user.act())),
                new Row("BackupOptions.Builder.progress", user -> {
                    List<UnfinishedTransfer> reports = new ArrayList<>();
                    BackupOptions.Builder options = options(user)
                            .onUnfinished(reports::add)
                            .progress(progress -> {
                                if (user.hasMisbehaved() || progress.step() == Progress.Step.RESTORING) {
                                    user.act();
                                }
                            });
                    restore(user, options, user::expectOutcome);
                    assertThat(reports).hasSize(user.fault.fails() ? 1 : 0);
                    assertThat(reports.toString()).doesNotContain("unknown");
                }),
                new Row("BackupOptions.Builder.onUnfinished", user -> {
                    RuntimeException first = new IllegalStateException("the restore fails");
                    BackupOptions.Builder options = options(user)
                            .onUnfinished(state -> user.act())
                            .progress(progress -> {
                                if (progress.step() == Progress.Step.RESTORING) {
                                    throw first;
                                }
                            });
                    restore(
                            user,
                            options,
                            call -> assertThat(first.equals(catchThrowable(call)))
                                    .as("the caller sees the first failure")
                                    .isTrue());
                }));
    }

    private static Row row(String method, BiFunction<FaultyUser, BackupOptions.Builder, BackupOptions.Builder> set) {
        return new Row(
                "BackupOptions.Builder." + method,
                user -> restore(user, set.apply(user, options(user)), user::expectOutcome));
    }

    private static BackupOptions.Builder options(FaultyUser user) {
        return BackupOptions.builder()
                .clock(user::now)
                .clientsStopped(true)
                .replace(true)
                .confirmation(loss -> true)
                .onDoubt((doubt, finding) -> true);
    }

    private static void restore(FaultyUser user, BackupOptions.Builder faulty, Consumer<ThrowingCallable> check) {
        Path file = user.directory.resolve("source.backup");
        Admin source = withOneEntry(user, "source");
        Admin target = withOneEntry(user, "target");
        assertThat(catchThrowable(() -> source.backup(file, options(user).build())))
                .isNull();

        check.accept(() -> target.restore(file, faulty.build()));

        assertThat(catchThrowable(() -> target.restore(file, options(user).build())))
                .isNull();
    }

    private static Admin withOneEntry(FaultyUser user, String namespace) {
        Quorate client = user.open.apply(user.fixture.backend(), it -> it.namespace(Key.of(namespace)));
        user.time.await(client.atomicLong("orders").addAndGetAsync(1));
        return client.admin();
    }
}
