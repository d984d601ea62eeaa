package io.quorate.cli.recipes;

import io.quorate.AccessDeniedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the entries of the backend. */
@Command(
        name = "tree",
        description =
                "Lists the entries below a key, with their sizes. Values are not shown, because they may be secrets.")
public final class TreeCommand extends Subcommand implements Callable<Integer> {

    private static final int READS_AT_ONCE = 32;

    @Parameters(
            arity = "0..1",
            paramLabel = "KEY",
            defaultValue = "/",
            description = "The key, such as /config. The default is /.")
    private String key = "/";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "How many entries to list. The default is ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Deque<Key> unread = new ArrayDeque<>(List.of(Key.of(key)));
            List<Map<String, Object>> rows = new ArrayList<>();
            while (!unread.isEmpty() && rows.size() < limit) {
                List<Entry> children = children(quorate.context(), unread.pop(), limit - rows.size());
                for (int i = children.size() - 1; i >= 0; i--) {
                    unread.push(children.get(i).key());
                }
                children.stream().map(TreeCommand::row).forEach(rows::add);
            }
            if (rows.isEmpty()
                    && !Key.of(key).isRoot()
                    && quorate.get(Key.of(key)).isEmpty()) {
                parent.notices().say("there is no entry " + key);
                return 1;
            }
            parent.output().rows(rows);
            if (rows.size() == limit) {
                parent.notices().say("there may be more entries than " + limit + "; see --limit");
            }
            return 0;
        }
    }

    /** Reads the first children by name, a few at a time because each may be large. Returns them in creation order. */
    private static List<Entry> children(RecipeContext context, Key parent, int most) throws InterruptedException {
        Listing listing = read(context, session -> RecipeKeys.list(session, parent, Read.SYNCED));
        List<Key> keys = listing.keys().stream().sorted().toList();
        List<Entry> children = new ArrayList<>();
        int next = 0;
        while (next < keys.size() && children.size() < most) {
            int count = Math.min(READS_AT_ONCE, Math.min(keys.size() - next, most - children.size()));
            List<Key> some = keys.subList(next, next + count);
            children.addAll(read(context, session -> entries(session, some)));
            next += count;
        }
        children.sort(Comparator.comparingLong(Entry::createRevision));
        return children;
    }

    private static CompletableFuture<List<Entry>> entries(Session session, List<Key> keys) {
        CompletableFuture<Stream<Entry>> all = CompletableFuture.completedFuture(Stream.empty());
        for (Key key : keys) {
            // Another program's node must not hide its neighbours.
            CompletableFuture<Optional<Entry>> entry = session.get(key, Read.ANY)
                    .exceptionallyCompose(failure -> Failures.cause(failure) instanceof AccessDeniedException
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : CompletableFuture.failedFuture(failure));
            all = all.thenCombine(entry, (earlier, found) -> Stream.concat(earlier, found.stream()));
        }
        return all.thenApply(Stream::toList);
    }

    private static <T> T read(RecipeContext context, Function<Session, CompletableFuture<T>> request)
            throws InterruptedException {
        return context.await("listing the entries", () -> context.call(request));
    }

    private static Map<String, Object> row(Entry entry) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("key", entry.key().toString());
        row.put("bytes", entry.value() == null ? 0 : entry.value().size());
        row.put("revision", entry.modRevision());
        row.put(
                "session",
                entry.owner() == null ? "" : Long.toHexString(entry.owner().value()));
        return row;
    }
}
