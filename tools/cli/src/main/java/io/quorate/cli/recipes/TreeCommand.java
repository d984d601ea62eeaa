package io.quorate.cli.recipes;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the entries of the backend. */
@Command(
        name = "tree",
        description =
                "Lists the entries below a key, with their sizes. Values are not shown, because they may be secrets.")
public final class TreeCommand extends Subcommand implements Callable<Integer> {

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
                Listing listing = list(quorate.context(), unread.pop());
                for (int i = listing.entries().size() - 1; i >= 0; i--) {
                    unread.push(listing.entries().get(i).key());
                }
                listing.entries().stream()
                        .limit((long) limit - rows.size())
                        .map(TreeCommand::row)
                        .forEach(rows::add);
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

    private static Listing list(RecipeContext context, Key parent) throws InterruptedException {
        return context.await(
                "listing the entries",
                () -> context.call(session -> session.list(parent, Listing.Content.ENTRIES, Read.SYNCED)));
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
