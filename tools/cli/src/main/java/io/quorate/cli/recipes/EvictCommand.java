package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.lease.Contender;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes the place of a holder or a waiter away. */
@Command(
        name = "evict",
        description =
                "Takes a lock, a semaphore, a leadership or the run of a job away from a client. The next one gets it at once.",
        footer = {
            "",
            "The client learns of it within milliseconds (a new holder on PostgreSQL within 500 ms), and may keep working until then: only guards and fencing tokens stop its last writes.",
            "Example: quorate who backup; quorate evict backup --token 4711"
        })
public final class EvictCommand extends Subcommand implements Callable<Integer> {

    @Parameters(paramLabel = "NAME", description = "The name of a lock, a semaphore, a leadership or a job.")
    private String name = "";

    @Option(
            names = "--token",
            required = true,
            paramLabel = "N",
            description =
                    "The token of the client, as quorate who NAME shows it. It makes sure that no later holder is evicted.")
    private long token;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            List<Contender> found = Queues.named(quorate, name).stream()
                    .flatMap(queue -> queue.all().stream())
                    .filter(contender -> contender.token() == token)
                    .toList();
            parent.notices().changing("who", name);
            if (found.isEmpty() || !quorate.admin().evict(found.get(0))) {
                throw new IllegalArgumentException("no client has token " + token + " for '" + name
                        + "'; see quorate who" + Names.hint(name, Names.ofQueues(quorate)));
            }
            parent.output().line("evicted " + found.get(0).owner(), found.get(0).owner());
            parent.notices()
                    .changed("it had joined at " + found.get(0).since()
                            + ", and may join again at the end of the queue");
            return 0;
        }
    }
}
