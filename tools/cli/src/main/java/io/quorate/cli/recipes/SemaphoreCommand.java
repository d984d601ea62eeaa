package io.quorate.cli.recipes;

import io.quorate.Admin.Kind;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.lease.Contender;
import io.quorate.lease.QueueView;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.lock.LockWatchers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows semaphores, and overrides their permits. */
@Command(name = "semaphore", description = "Shows semaphores, and overrides their permits for all instances.")
public final class SemaphoreCommand extends Subcommand.Group {

    private static final String NAME = "The name of the semaphore, such as exports.";

    /** Returns a semaphore for its view and its override, which do not depend on the permits in the code. */
    static DistributedSemaphore semaphore(Quorate quorate, String name) {
        return quorate.semaphore(name, 1);
    }

    @Command(description = "Lists the semaphores that are in use or have an override.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, QueueView> queues = Queues.read(quorate.admin().watchQueues(Kind.SEMAPHORE));
            Map<String, Integer> overrides = Queues.read(LockWatchers.permitOverrides(quorate));
            Set<String> names = new TreeSet<>(queues.keySet());
            names.addAll(overrides.keySet());
            List<Map<String, Object>> rows = new ArrayList<>();
            for (String name : names) {
                QueueView queue = queues.getOrDefault(name, new QueueView(List.of(), List.of()));
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("name", name);
                row.put(
                        "held",
                        queue.holders().stream().mapToLong(Contender::permits).sum());
                row.put("waiting", queue.waiters().size());
                row.put("override", overrides.get(name));
                rows.add(row);
            }
            parent.output().rows(rows);
            return 0;
        }
    }

    @Command(description = "Overrides the permits in the code until you clear the override. Needs --reason.")
    int override(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(
                            paramLabel = "PERMITS",
                            description = "With 0, all acquisitions wait. Holders keep their permits.")
                    int permits,
            @Option(names = "--new", description = "Accepts a name that no client uses now.") boolean isNew)
            throws InterruptedException {
        parent.operator().requiredReason();
        try (Quorate quorate = parent.openForChange()) {
            DistributedSemaphore semaphore = semaphore(quorate, name);
            OptionalInt before = semaphore.permitsOverride();
            if (!isNew && before.isEmpty() && semaphore.view().all().isEmpty()) {
                throw new IllegalArgumentException("no client holds '" + name + "' or waits for it"
                        + hint(quorate, name) + ". If the name is right, add --new");
            }
            parent.notices().changing("semaphore", "list");
            semaphore.setPermits(permits);
            parent.output().line("overridden with " + permits + " permits", "overridden");
            replaced(name, before);
            return 0;
        }
    }

    @Command(
            description =
                    "Ends an override. The permits in the code count again. The exit status is 1 if there is no override.")
    int clear(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            DistributedSemaphore semaphore = semaphore(quorate, name);
            OptionalInt before = semaphore.permitsOverride();
            parent.notices().changing("semaphore", "list");
            if (!semaphore.clearOverride()) {
                parent.output().line("'" + name + "' has no override" + hint(quorate, name), "unchanged");
                return 1;
            }
            parent.output().line("the override has ended", "cleared");
            replaced(name, before);
            return 0;
        }
    }

    private static String hint(Quorate quorate, String name) throws InterruptedException {
        Set<String> known = quorate.admin().catalog().names(Kind.SEMAPHORE);
        return known.contains(name) ? "" : Names.hint(name, known);
    }

    /** Prints the former override, and the command that restores it. */
    private void replaced(String name, OptionalInt before) {
        if (before.isEmpty()) {
            parent.notices().changed("until now, it had no override", "semaphore", "clear", name);
        } else {
            int permits = before.getAsInt();
            parent.notices()
                    .changed(
                            "until now, the override was " + permits + " permits",
                            "semaphore",
                            "override",
                            name,
                            permits,
                            "--new",
                            "--reason=undo");
        }
    }
}
