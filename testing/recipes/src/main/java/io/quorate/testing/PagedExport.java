package io.quorate.testing;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Export;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exports a namespace as the ZooKeeper backend does, on any session. Each page shows a later revision, and the last one
 * corrects the entries that have changed since the first.
 */
public final class PagedExport implements Export {

    private final Session session;
    private final Set<Key> changed = new TreeSet<>();
    private @Nullable Map<Key, Entry> previous;
    private Key cursor = Key.ROOT;
    private int pagesLeft;

    /** Creates an export that has so many pages. */
    public PagedExport(Session session, int pages) {
        this.session = session;
        this.pagesLeft = pages;
    }

    /** Returns a backend whose sessions export in so many pages. */
    public static Backend on(Backend backend, int pages) {
        return AlteredBackend.intercepting(backend, (target, method, arguments, call) -> {
            if (!method.equals("unwrap") || !arguments.contains(BackupSupport.class)) {
                return call.get();
            }
            return Optional.of(new BackupSupport() {
                @Override
                public Optional<Export> export() {
                    return Optional.of(new PagedExport((Session) target, pages));
                }
            });
        });
    }

    @Override
    public CompletableFuture<Page> next() {
        return session.snapshot(Key.ROOT).thenApply(this::pageOf);
    }

    private Page pageOf(Snapshot snapshot) {
        NavigableMap<Key, Entry> present = new TreeMap<>();
        snapshot.entries().forEach(entry -> present.put(entry.key(), entry));
        Map<Key, Entry> before = previous == null ? present : previous;
        Stream.concat(before.keySet().stream(), present.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), present.get(key)))
                .forEach(changed::add);
        previous = present;

        Collection<Entry> rest = present.tailMap(cursor, false).values();
        List<Item> items = rest.stream()
                .limit(rest.size() / pagesLeft)
                .map(PagedExport::item)
                .toList();
        items.forEach(item -> cursor = item.entry().key());
        Map<Key, Optional<Item>> corrections = new TreeMap<>();
        if (--pagesLeft == 0) {
            changed.forEach(key ->
                    corrections.put(key, Optional.ofNullable(present.get(key)).map(PagedExport::item)));
        }
        return new Page(items, corrections, 0, pagesLeft == 0);
    }

    private static Item item(Entry entry) {
        return new Item(entry, List.of());
    }

    @Override
    public void close() {}
}
