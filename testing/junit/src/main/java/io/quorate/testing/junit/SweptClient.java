package io.quorate.testing.junit;

import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.recipe.CallInterceptor;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Ticket;
import io.quorate.spi.kit.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the application's calls of one client to its {@link SweptInstance}, while a sweep runs. A client of Spring
 * serves many runs, and also tests without a sweep. Thread-safe.
 */
final class SweptClient implements CallInterceptor {

    private final boolean isOnlyForSweeps;
    private volatile Optional<SweptInstance> instance = Optional.empty();

    SweptClient(boolean isOnlyForSweeps) {
        this.isOnlyForSweeps = isOnlyForSweeps;
    }

    static SweptClient of(Quorate client) {
        // A client gets its interceptor with its first session.
        Blocking.join(client.context().session());
        if (client.context().interceptor() instanceof SweptClient swept) {
            return swept;
        }
        throw new IllegalArgumentException("a sweep cannot see the calls of this client: take it from the test's"
                + " parameters or Spring context, or open it on Sweep.backend(backend)");
    }

    /** Takes a step in the application's own code, and returns whether the marked call has to fail. */
    static boolean mark(Quorate client, Step.Kind kind, String action) {
        if (client.context().interceptor() instanceof SweptClient swept && swept.instance.isPresent()) {
            client.context().ensureNotInEventLoop();
            return swept.caller().map(caller -> caller.pass(kind, action)).equals(Optional.of(StepFault.Kind.FAILURE));
        }
        return false;
    }

    void reportTo(@Nullable SweptInstance target) {
        instance = Optional.ofNullable(target);
    }

    private Optional<SweptInstance> caller() {
        return instance.filter(SweptInstance::takesStepsOnThisThread);
    }

    CompletableFuture<?> endOfStall() {
        return instance.map(SweptInstance::endOfStall).orElse(CompletableFuture.completedFuture(true));
    }

    void onTicket(Ticket ticket) {
        instance.ifPresent(present -> present.onTicket(ticket));
    }

    @Override
    public <T> T call(Effect effect, String what, BlockingCall<T> call) throws InterruptedException {
        Optional<SweptInstance> caller = caller();
        if (caller.isEmpty()) {
            return call.proceed();
        }
        return effect == Effect.READ
                ? caller.get().read(what, call)
                : caller.get().change(what, call);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Effect effect, String what, Supplier<CompletableFuture<T>> call) {
        Optional<SweptInstance> caller = caller();
        if (caller.isEmpty()) {
            return call.get();
        }
        return effect == Effect.READ
                ? caller.get().readAsync(what, call)
                : caller.get().changeAsync(what, call);
    }

    @Override
    public void beforeResult(@Nullable Object result) {
        Object value = result instanceof Optional<?> found ? found.orElse(null) : result;
        // The re-entrant forms get a list with one lease for each lock.
        if ((value instanceof List<?> all && !all.isEmpty() ? all.get(0) : value) instanceof Lease lease) {
            // The token and the state differ between runs.
            caller().ifPresent(caller ->
                    caller.pass(Step.Kind.RESULT, "getting " + lease.toString().replaceAll(" \\(token [^)]*\\)", "")));
        }
    }

    @Override
    public void beforeTask(String recipe) {
        caller().ifPresent(caller -> caller.pass(Step.Kind.MARK, "the start of " + recipe));
    }

    @Override
    public void afterStart(RecipeContext context) {
        if ((isOnlyForSweeps || instance.isPresent()) && context.mayBlock()) {
            BackgroundWork.await(List.of(context));
        }
    }
}
