package io.quorate.spring.integration;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.InvalidKeyException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.WaitQueue;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides Quorate's locks as a Spring Integration {@code LockRegistry}. One registry is enough for an application.
 *
 * <pre>{@code
 * Lock lock = new QuorateLockRegistry(quorate).obtain("order-42");
 * lock.lock();
 * try {
 *     shipOrder(42);
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <p>{@link #obtain} returns the same object for a key as long as your application keeps a reference to that object.
 * After that, the registry drops the object. Dropping it does not release a held lock, because the {@code Quorate}
 * client tracks which thread holds each lock.
 *
 * <p>The locks are re-entrant, belong to a thread and do not support {@code newCondition()}. If the backend does not
 * answer, {@code tryLock} throws {@link io.quorate.TimeoutExceededException}. The call then lasts at most the time that
 * you passed plus the client's operation timeout. If the client's session has ended and the backend is still
 * unreachable, an attempt to lock throws {@link BackendUnavailableException}. {@code unlock} throws
 * {@link OwnershipLostException} if the lock was lost before you unlocked it. In that case, another instance may have
 * taken the lock while your code was still running.
 *
 * <p>Thread-safe. The registry does not close the client.
 */
public final class QuorateLockRegistry implements LockRegistry<Lock> {

    private final Quorate quorate;
    private final Function<Object, String> names;
    private final Map<String, LockReference> locks = new ConcurrentHashMap<>();
    private final ReferenceQueue<Lock> unused = new ReferenceQueue<>();

    private static final class LockReference extends WeakReference<Lock> {
        private final String name;

        LockReference(String name, Lock lock, ReferenceQueue<Lock> unused) {
            super(lock, unused);
            this.name = name;
        }
    }

    /** Creates a registry in which the key {@code 42} stands for the lock {@code spring-integration/42} of Quorate. */
    public QuorateLockRegistry(Quorate quorate) {
        this(quorate, key -> "spring-integration/" + key);
    }

    /**
     * Creates a registry that names the locks with your function. Use it if the {@code toString()} of your keys differs
     * between instances, or if other code takes the same locks through {@link Quorate#lock}.
     *
     * @param names returns the name of the lock for a key, the same in all instances. Keys with the same name share a
     *     lock
     */
    public QuorateLockRegistry(Quorate quorate, Function<Object, String> names) {
        this.quorate = requireNonNull(quorate, "quorate");
        this.names = requireNonNull(names, "names");
    }

    /**
     * Returns the lock for a key. Does not contact the backend.
     *
     * @throws InvalidKeyException if the name of the lock is empty
     */
    @Override
    public Lock obtain(Object lockKey) {
        String name = names.apply(requireNonNull(lockKey, "lockKey"));
        for (Reference<? extends Lock> gone = unused.poll(); gone != null; gone = unused.poll()) {
            locks.remove(((LockReference) gone).name, gone);
        }
        while (true) {
            LockReference known = locks.computeIfAbsent(name, this::create);
            Lock lock = known.get();
            if (lock != null) {
                return lock;
            }
            locks.remove(name, known);
        }
    }

    private LockReference create(String name) {
        // As with Spring Integration's own registries, unlock releases the lock even inside a transaction.
        WaitQueue lock = ((WaitQueue) quorate.lock(name)).ignoringTransactions();
        return new LockReference(name, lock.asJavaLock(), unused);
    }

    /** Returns how many locks the registry knows. */
    int size() {
        return locks.size();
    }
}
