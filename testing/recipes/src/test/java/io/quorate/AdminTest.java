package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.lease.Contender;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Backend;
import io.quorate.spi.OpenSession;
import io.quorate.testing.AlteredBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** No future of {@link Admin} stays incomplete, and each one reports what has happened. */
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
        return List.of(admin.describeAsync(), admin.catalogAsync(), admin.sessionsAsync());
    }

    private List<CompletableFuture<?>> changes(Admin admin) {
        DistributedLock lock = open("holder").lock("orders");
        await(lock.acquireAsync());
        Contender holder = await(lock.viewAsync()).holder().orElseThrow();
        return List.of(admin.evictAsync(holder), admin.endSessionAsync(holder.session()));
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

    @Test
    void endOfASessionIsRecordedOnceWithItsOwner() {
        SessionId stuck = new SessionId(77);
        List<OpenSession> known = new ArrayList<>(List.of(named(new SessionId(76), "healthy"), named(stuck, "stuck")));
        Admin admin = openListing(() -> CompletableFuture.completedFuture(known));

        await(admin.endSessionAsync(stuck));
        known.remove(1);
        await(admin.endSessionAsync(stuck));

        assertThat(await(admin.auditLogAsync()))
                .extracting(AuditRecord::replaced)
                .containsExactly("stuck");
    }

    @Test
    void endOfASessionIsRecordedIfItsOwnerIsUnknown() {
        await(openListing(() -> CompletableFuture.failedFuture(refusal())).endSessionAsync(new SessionId(76)));
        Admin admin = openListing(() -> CompletableFuture.completedFuture(List.of()));

        await(admin.endSessionAsync(new SessionId(77)));

        assertThat(await(admin.auditLogAsync()))
                .extracting(AuditRecord::action)
                .containsExactly("session end", "session end");
    }

    @Test
    void refusedEvictionDoesNotLookLikeATicketThatWasGone() {
        DistributedLock lock = open("holder").lock("orders");
        await(lock.acquireAsync());
        Contender holder = await(lock.viewAsync()).holder().orElseThrow();
        Admin admin = openAltered().admin();
        refuse("commit");

        assertThatThrownBy(() -> await(admin.evictAsync(holder))).isInstanceOf(BackendUnavailableException.class);
    }

    private static OpenSession named(SessionId id, String owner) {
        return new OpenSession(id, Optional.of(owner), Optional.empty(), List.of());
    }

    private Admin openListing(Supplier<CompletableFuture<List<OpenSession>>> sessions) {
        Backend backend =
                AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> switch (method) {
                    case "sessions" -> sessions.get();
                    case "endSession" -> CompletableFuture.completedFuture(null);
                    default -> call.get();
                });
        return open(backend, options("operator")).admin();
    }
}
