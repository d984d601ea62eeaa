package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.lease.Contender;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows who holds what, and who waits for it. */
@Command(
        name = "who",
        description =
                "Shows who holds which lock, semaphore or leadership. With a name, it also shows who waits, and the exit status is 1 if it is free.",
        footer = {"", "A client joins the queue when it asks for the lock. The token is the fencing token."})
public final class WhoCommand extends Subcommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of a lock, a semaphore or a leadership.")
    private @Nullable String name;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            if (name == null) {
                parent.output()
                        .rows(Queues.all(quorate).stream()
                                .map(WhoCommand::summary)
                                .toList());
            } else {
                List<Queues.Queue> queues = Queues.named(quorate, name);
                if (queues.isEmpty()) {
                    parent.notices()
                            .say("no client holds '" + name + "' or waits for it"
                                    + Names.hint(name, Names.ofQueues(quorate)));
                    return 1;
                }
                parent.output()
                        .rows(queues.stream()
                                .flatMap(queue -> places(queue).stream())
                                .toList());
            }
            return 0;
        }
    }

    private static Map<String, Object> summary(Queues.Queue queue) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("kind", queue.kindName());
        row.put("name", queue.name());
        // A queue without a holder is about to have one.
        Contender first = queue.all().get(0);
        int more = queue.view().holders().size() - 1;
        row.put("holder", first.owner() + (more > 0 ? " and " + more + " more" : ""));
        row.put("joined", seconds(first.since()));
        row.put("token", first.token());
        row.put("waiting", queue.view().waiters().size());
        return row;
    }

    private static List<Map<String, Object>> places(Queues.Queue queue) {
        List<Map<String, Object>> rows = new ArrayList<>();
        int holders = queue.view().holders().size();
        for (Contender contender : queue.all()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("kind", queue.kindName());
            row.put("place", rows.size() < holders ? "holds" : "waits " + (rows.size() - holders + 1));
            row.put("client", contender.owner());
            row.put("joined", seconds(contender.since()));
            row.put("token", contender.token());
            row.put("session", Long.toHexString(contender.session().value()));
            rows.add(row);
        }
        return rows;
    }

    private static Instant seconds(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS);
    }
}
