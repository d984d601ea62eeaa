package io.quorate.recipes.testing;

import io.quorate.Quorate;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A column of {@link InterruptContract}: one blocking call that a task can make. The columns come from
 * {@link HandleTable} by reflection, so a new blocking method needs no new test.
 *
 * @param runsWork whether the caller's work runs inside the call, or under the lease that the call returns
 */
record BlockingCall(String name, boolean runsWork, Body body) {

    @FunctionalInterface
    interface Work {
        void run() throws InterruptedException;
    }

    @FunctionalInterface
    interface Body {
        /** Makes the call once. A call that runs work uses a recipe with the given name. */
        void run(String recipeName, Work work) throws Throwable;
    }

    /** The rows of locks. Each call that runs work needs a lock of its own, so it cannot use the row's handle. */
    private static final Map<String, BiFunction<Quorate, String, Object>> NAMED = Map.of(
            "DistributedLock", Quorate::lock,
            "DistributedSemaphore", (client, name) -> client.semaphore(name, 1),
            "multi-lock", (client, name) -> client.multiLock(List.of(name, name + "-2")),
            "write lock", (client, name) -> client.readWriteLock(name).writeLock(),
            "read lock", (client, name) -> client.readWriteLock(name).readLock());

    /** Returns all blocking calls on the client of a setup, and creates the handles that they need. */
    static List<BlockingCall> all(Handle.Setup setup) {
        List<BlockingCall> calls = new ArrayList<>(usual(setup.client()));
        // Gives the balancer an instance to call.
        HandleTable.registration().start(setup.other());
        for (Handle<?> row : HandleTable.rows().toList()) {
            List<Method> methods =
                    row.methods().stream().filter(BlockingCall::blocks).toList();
            if (!methods.isEmpty()) {
                SampleCalls shared = new SampleCalls(setup.client(), row.create.apply(setup));
                methods.forEach(method -> calls.add(of(setup.client(), row, method, shared)));
            }
        }
        return calls;
    }

    /** Returns a lock's {@code run}, and the ways to use its {@link Lock}. */
    static List<BlockingCall> usual(Quorate client) {
        return List.of(
                new BlockingCall("run", true, (name, work) -> client.lock(name).run(lease -> work.run())),
                javaLock(client, "lock()", lock -> {
                    lock.lock();
                    return true;
                }),
                javaLock(client, "lockInterruptibly()", lock -> {
                    lock.lockInterruptibly();
                    return true;
                }),
                javaLock(client, "tryLock()", Lock::tryLock),
                javaLock(client, "tryLock(long, TimeUnit)", lock -> lock.tryLock(5, TimeUnit.MINUTES)));
    }

    private interface Locking {
        boolean lock(Lock lock) throws InterruptedException;
    }

    private static BlockingCall javaLock(Quorate client, String method, Locking locking) {
        return new BlockingCall("Lock." + method, true, (name, work) -> {
            Lock lock = client.lock(name).asJavaLock();
            if (locking.lock(lock)) {
                try {
                    work.run();
                } finally {
                    lock.unlock();
                }
            }
        });
    }

    private static BlockingCall of(Quorate client, Handle<?> row, Method method, SampleCalls shared) {
        String name = row + "." + SampleCalls.signature(method);
        boolean acquires = method.getDeclaringClass() == Acquirable.class
                && method.getGenericReturnType().getTypeName().matches("L|.*Optional<L>");
        if (!acquires && Stream.of(method.getParameterTypes()).noneMatch(BlockingCall::isTask)) {
            return new BlockingCall(name, false, (recipe, work) -> shared.call(method, shared.arguments(method)));
        }
        var named = NAMED.get(row.toString());
        return new BlockingCall(name, true, (recipe, work) -> {
            Object[] arguments = Stream.of(method.getParameterTypes())
                    .map(type -> type == Duration.class ? HandleTable.LONG : task(type, work))
                    .toArray();
            SampleCalls handle = named == null ? shared : new SampleCalls(client, named.apply(client, recipe));
            workUnder(handle.call(method, arguments), work);
        });
    }

    private static void workUnder(@Nullable Object result, Work work) throws InterruptedException {
        Object value = result instanceof Optional<?> optional ? optional.orElse(null) : result;
        if (value instanceof LockLease lease) {
            try (lease) {
                work.run();
            }
        }
    }

    private static Object task(Class<?> type, Work work) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            work.run();
            return null;
        });
    }

    /** Leaves out the static methods, which open another client. */
    private static boolean blocks(Method method) {
        return canThrowInterruptedException(method) && !Modifier.isStatic(method.getModifiers());
    }

    private static boolean isTask(Class<?> type) {
        return type.isInterface() && Stream.of(type.getMethods()).anyMatch(BlockingCall::canThrowInterruptedException);
    }

    private static boolean canThrowInterruptedException(Method method) {
        return Stream.of(method.getExceptionTypes())
                .anyMatch(type -> type.isAssignableFrom(InterruptedException.class));
    }
}
