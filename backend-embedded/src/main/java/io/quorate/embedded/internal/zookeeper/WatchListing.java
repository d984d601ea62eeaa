package io.quorate.embedded.internal.zookeeper;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Lists the watches of a member for ZooKeeper's four-letter commands {@code wchp} and {@code wchc}, with bounded work
 * and size.
 */
final class WatchListing {

    /** The most characters that a listing examines or writes. */
    private static final int MAX_COST = 512 * 1024;

    /** The cost of a line without its path, and of the check of one access list. */
    private static final int STEP_COST = 24;

    private final Map<String, Set<String>> sessionsByPath = new TreeMap<>();
    private final Map<String, Set<String>> pathsBySession = new TreeMap<>();
    private long cost;

    /** Collects the watches on those paths that the caller may see. */
    WatchListing(List<WatchTable> tables, Predicate<String> visible) {
        for (WatchTable table : tables) {
            for (String path : table.paths()) {
                if (cost > MAX_COST) {
                    return;
                }
                cost += path.length()
                        + STEP_COST * (1 + path.chars().filter(c -> c == '/').count());
                // A client can watch any string, also one with line breaks.
                if (NodePath.isValid(path) && visible.test(path)) {
                    add(path, table.clients(path));
                }
            }
        }
    }

    private void add(String path, Set<ClientConnection> clients) {
        for (ClientConnection client : clients) {
            cost += path.length() + STEP_COST;
            if (cost > MAX_COST) {
                return;
            }
            String session = "0x" + Long.toHexString(client.session());
            sessionsByPath.computeIfAbsent(path, unused -> new TreeSet<>()).add(session);
            pathsBySession.computeIfAbsent(session, unused -> new TreeSet<>()).add(path);
        }
    }

    String byPath() {
        return text(sessionsByPath);
    }

    String bySession() {
        return text(pathsBySession);
    }

    private String text(Map<String, Set<String>> groups) {
        StringBuilder text = new StringBuilder();
        groups.forEach((heading, lines) -> {
            text.append(heading).append('\n');
            lines.forEach(line -> text.append('\t').append(line).append('\n'));
        });
        return text.append(cost > MAX_COST ? "The list is incomplete; wchs counts all watches.\n" : "\n")
                .toString();
    }
}
