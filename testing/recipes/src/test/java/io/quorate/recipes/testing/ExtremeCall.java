package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.lease.Lease;
import io.quorate.lease.LeaseTask;
import io.quorate.lease.LockLease;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeHost;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes one call with an extreme argument on a model of its own, uses the result, and collects the failures. */
final class ExtremeCall {

    private static final Duration WHILE = Duration.ofSeconds(3);
    private static final int MAX_DEPTH = 4;

    private final List<Executable> api;
    private final SampleModel model = new SampleModel();
    private final Set<String> breaches = new TreeSet<>();
    private final Set<Class<?>> used = new HashSet<>();

    ExtremeCall(List<Executable> api) {
        this.api = api;
    }

    /** Returns the breaches of the rule. */
    Set<String> run(Executable member, int index, Object value) {
        try (model) {
            call(member, index, value, 0);
        } catch (RuntimeException | AssertionError e) {
            breach("the test cannot finish", e);
        }
        model.time().uncaught().forEach(failure -> breach("on the event loop", failure));
        return breaches;
    }

    private void call(Executable member, int index, Object value, int depth) {
        boolean needsReceiver = member instanceof Method && !Modifier.isStatic(member.getModifiers());
        Object receiver = needsReceiver ? model.sample(member.getDeclaringClass()) : null;
        Object[] arguments = model.arguments(member, receiver);
        arguments[index] = value;
        Object result = invoke(member, receiver, arguments);
        // A blocking task needs a thread, which virtual time lacks. The builders cover the same recipes.
        if (!List.of(member.getParameterTypes()).contains(LeaseTask.class)) {
            use(result, depth);
        }
        if (depth == 0) {
            use(receiver, MAX_DEPTH - 1);
        }
    }

    private @Nullable Object invoke(Executable member, @Nullable Object receiver, Object[] arguments) {
        int writes = model.writes().size();
        Subscription patience = model.time().after(WHILE, Thread.currentThread()::interrupt);
        try {
            Object result = SampleModel.invoke(member, receiver, arguments);
            if (result instanceof CompletableFuture<?> future) {
                return model.time().runUntil(future::isDone, WHILE) ? future.join() : null;
            }
            return result;
        } catch (Throwable e) {
            Throwable failure = Failures.cause(e);
            judge(member.getName(), failure);
            if (failure instanceof IllegalArgumentException && model.writes().size() > writes) {
                breach(member.getName() + " refuses after a write", failure);
            }
            return null;
        } finally {
            patience.close();
            Thread.interrupted();
        }
    }

    /** Builds a builder, starts and calls a handle, and passes any other value to the methods that take it. */
    private void use(@Nullable Object result, int depth) {
        if (result == null
                || depth == MAX_DEPTH
                || !result.getClass().getName().startsWith("io.quorate.")
                || !used.add(result.getClass())) {
            return;
        }
        requireNonNull(result.toString());
        if (result instanceof Quorate client) {
            if (model.adopt(client)) {
                use(client.lock(HandleTable.NAME), depth);
                use(client.configPublisher(HandleTable.NAME), depth);
                use(DistributedBarrier.of(client, HandleTable.NAME, 2), depth);
            }
            return;
        }
        List<Executable> own = api.stream()
                .filter(member -> member.getDeclaringClass().isInstance(result) && member instanceof Method)
                .filter(member -> !Modifier.isStatic(member.getModifiers()))
                .toList();
        for (String step :
                List.of("asyncTask", "build|start|openAsync", "(?!close|stop|open).*Async|pick|ensureHeld")) {
            for (Executable member : own) {
                if (member.getName().matches(step)) {
                    use(invoke(member, result, model.arguments(member, result)), depth + 1);
                }
            }
        }
        if (result instanceof RecipeHandle handle) {
            model.time().advance(WHILE);
            // An arrival repeats the failure of its own call to leave.
            handle.lastFailure()
                    .filter(failure -> !(handle instanceof Arrival))
                    .ifPresent(failure -> breach("the recipe fails later", failure));
        } else if (result instanceof LockLease lease) {
            lease.close();
        } else if (depth < 2 && !(result instanceof Lease)) {
            passOn(result, depth);
        }
    }

    private void passOn(Object value, int depth) {
        for (Executable member : api) {
            Class<?>[] types = member.getParameterTypes();
            // Many methods take a key or bytes, which have their own limits.
            if (member instanceof Method
                    && !(value instanceof Key || value instanceof Bytes || value instanceof RecipeHost)) {
                for (int i = 0; i < types.length; i++) {
                    if (types[i].isInstance(value) && types[i].getName().startsWith("io.quorate.")) {
                        call(member, i, value, depth + 1);
                    }
                }
            }
        }
    }

    private void judge(String where, Throwable failure) {
        if (failure instanceof InterruptedException) {
            return;
        }
        boolean isDeliberate = failure instanceof QuorateException
                || ((failure instanceof IllegalArgumentException
                                || failure instanceof IllegalStateException
                                || failure instanceof ArithmeticException)
                        && failure.getStackTrace()[0].getClassName().startsWith("io.quorate.")
                        && !"/ by zero".equals(failure.getMessage()));
        if (!isDeliberate || failure.getMessage() == null) {
            breach(where, failure);
        } else if (failure instanceof QuorateException && failure.getCause() != null) {
            judge(where, failure.getCause());
        }
    }

    private void breach(String where, Throwable failure) {
        List<String> frames = Stream.of(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.quorate."))
                .limit(2)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .toList();
        breaches.add(String.format("%s: %.160s at %s", where, failure, frames));
    }
}
