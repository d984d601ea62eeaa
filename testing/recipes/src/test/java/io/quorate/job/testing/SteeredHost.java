package io.quorate.job.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Subscription;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client for one job, whose blocking tasks and calls of the backend a test controls. For virtual time only. */
final class SteeredHost implements RecipeHost {

    /** Replaces a call of the backend. The supplier makes the real call. */
    interface Fault extends Function<Supplier<CompletableFuture<?>>, CompletableFuture<?>> {}

    private final RecipeContext client;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Fault> faults = new ArrayDeque<>();
    private final Set<Object> timers = new HashSet<>();

    SteeredHost(RecipeHost client) {
        this.client = client.context();
    }

    /** Applies a fault to the next decision of a term: a look for a due run, or the record of a run's end. */
    void onNextCall(Fault fault) {
        faults.add(fault);
    }

    /** Runs the oldest blocking task on the calling thread. */
    void runTask() {
        tasks.remove().run();
    }

    /** Returns the number of the job's timers that have neither fired nor been cancelled. */
    int pendingTimers() {
        return timers.size();
    }

    @Override
    public RecipeContext context() {
        return proxy((self, method, args) -> switch (method.getName()) {
            case "context" -> self;
            case "forParts" -> forParts();
            case "schedule" -> schedule((Duration) args[0], (Runnable) args[1]);
            case "call" -> call(() -> (CompletableFuture<?>) requireNonNull(invoke(client, method, args)));
            default -> invoke(client, method, args);
        });
    }

    private RecipeContext forParts() {
        RecipeContext parts = client.forParts();
        Executor executor = tasks::add;
        return proxy((self, method, args) -> switch (method.getName()) {
            case "context" -> self;
            case "taskExecutor" -> executor;
            default -> invoke(parts, method, args);
        });
    }

    private CompletableFuture<?> call(Supplier<CompletableFuture<?>> call) {
        return faults.isEmpty() || !isDecisionOfATerm()
                ? call.get()
                : faults.remove().apply(call);
    }

    /** The job makes these calls itself, and all others through the package {@code recipe}. */
    private static boolean isDecisionOfATerm() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.matches("io\\.quorate\\.(job|recipe)\\.[^.]*"))
                        .findFirst())
                .orElseThrow()
                .startsWith("io.quorate.job.");
    }

    private Subscription schedule(Duration delay, Runnable task) {
        Object timer = new Object();
        timers.add(timer);
        Subscription scheduled = client.schedule(delay, () -> {
            timers.remove(timer);
            task.run();
        });
        return () -> {
            timers.remove(timer);
            scheduled.close();
        };
    }

    private static RecipeContext proxy(InvocationHandler handler) {
        return (RecipeContext) Proxy.newProxyInstance(
                RecipeContext.class.getClassLoader(), new Class<?>[] {RecipeContext.class}, handler);
    }

    private static @Nullable Object invoke(RecipeContext target, Method method, Object[] args) {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
