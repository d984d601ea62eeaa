package io.quorate.spring.integration;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.InvalidKeyException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The locks of Spring Integration in Quorate. An application needs one.
 *
 * <p>{@link #obtain} returns the same object for a key as long as the application refers to it. The client knows which
 * thread holds a lock, so the registry forgets all other objects.
 *
 * <p>The locks are re-entrant, belong to a thread and have no conditions. If the backend does not answer,
 * {@code tryLock} throws {@link io.quorate.TimeoutExceededException}, at most one operation timeout after its time
 * limit. Once the session of the client has ended, an acquisition fails with {@link BackendUnavailableException} as
 * long as the backend cannot be reached. {@code unlock} throws {@link OwnershipLostException} if the lock was lost in
 * the meantime: another instance may have worked at the same time.
 *
 * <p>Thread-safe. The client remains the caller's to close.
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
     * Creates a registry with other names. Use it if the text of your keys differs between instances, or if other code
     * takes the same locks through {@link Quorate#lock}.
     *
     * @param names returns the name of the lock for a key, the same in all instances. Keys with the same name share a
     *     lock
     */
    public QuorateLockRegistry(Quorate quorate, Function<Object, String> names) {
        this.quorate = requireNonNull(quorate, "quorate");
        this.names = requireNonNull(names, "names");
    }

    /**
     * Returns the lock for a key. Does not ask the backend.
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
        return new LockReference(name, quorate.lock(name).asJavaLock(), unused);
    }

    /** Returns how many locks the registry knows. */
    int size() {
        return locks.size();
    }
}
