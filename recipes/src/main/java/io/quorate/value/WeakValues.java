package io.quorate.value;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/** A map that forgets a value once nothing else refers to it. Safe for use by many threads. */
final class WeakValues<K, V> {

    private final ConcurrentMap<K, Entry<K, V>> entries = new ConcurrentHashMap<>();
    private final ReferenceQueue<V> collected = new ReferenceQueue<>();

    private static final class Entry<K, V> extends WeakReference<V> {
        private final K key;

        Entry(K key, V value, ReferenceQueue<V> collected) {
            super(value, collected);
            this.key = key;
        }
    }

    /** Returns the value of a key, and creates it if there is none. */
    V get(K key, Supplier<V> factory) {
        forgetCollected();
        while (true) {
            Entry<K, V> known = entries.get(key);
            V value = known == null ? null : known.get();
            if (value != null) {
                return value;
            }
            V created = factory.get();
            Entry<K, V> entry = new Entry<>(key, created, collected);
            boolean isMine =
                    known == null ? entries.putIfAbsent(key, entry) == null : entries.replace(key, known, entry);
            if (isMine) {
                return created;
            }
        }
    }

    private void forgetCollected() {
        for (Reference<? extends V> gone = collected.poll(); gone != null; gone = collected.poll()) {
            entries.remove(((Entry<?, ?>) gone).key, gone);
        }
    }
}
