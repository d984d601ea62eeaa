package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.lease.Contender;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** No future of {@link Admin} stays incomplete. */
final class AdminTest extends ModelClients {

    private final List<CompletableFuture<?>> unanswered = new ArrayList<>();

    private Quorate openSilent() {
        Set<String> silent = Set.of("describe", "endSession", "commit", "list", "snapshot");
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (!silent.contains(method)) {
                return call.get();
            }
            CompletableFuture<Object> answer = new CompletableFuture<>();
            unanswered.add(answer);
            return answer;
        });
        return open(backend, options("operator").operationTimeout(MINUTE));
    }

    private static List<CompletableFuture<?>> reads(Admin admin) {
        return List.of(admin.describe(), admin.catalog(), admin.sessions());
    }

    private List<CompletableFuture<?>> changes(Admin admin) {
        DistributedLock lock = open("holder").lock("orders");
        await(lock.acquireAsync());
        Contender holder = await(lock.viewAsync()).holder().orElseThrow();
        return List.of(admin.evict(holder), admin.endSession(holder.session()));
    }

    private void allFail(List<CompletableFuture<?>> futures, Class<?> failure) {
        futures.forEach(future -> assertThatThrownBy(() -> await(future)).isInstanceOf(failure));
    }

    @Test
    void readsFailAfterTheOperationTimeout() {
        List<CompletableFuture<?>> reads = reads(openSilent().admin());

        time().advance(MINUTE.minusMillis(1));
        assertThat(reads).noneMatch(CompletableFuture::isDone);

        allFail(reads, TimeoutExceededException.class);
        assertThat(unanswered.get(0)).isCancelled();
    }

    @Test
    void outcomeOfAChangeIsUnknownAfterTheTimeout() {
        allFail(changes(openSilent().admin()), OutcomeUnknownException.class);
    }

    @Test
    void requestsEndWithTheClient() {
        Quorate client = openSilent();
        List<CompletableFuture<?>> changes = changes(client.admin());
        List<CompletableFuture<?>> reads = reads(client.admin());

        await(client.closeAsync());

        allFail(reads, SessionClosedException.class);
        allFail(changes, OutcomeUnknownException.class);
    }
}
