package io.quorate.cli.process;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease;
import io.quorate.lease.QueueView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** Runs a command while it leads. */
@Command(
        name = "lead",
        description =
                "Runs a command while this process is the leader, and hands the leadership over when the command ends.",
        footer = {"", "Exit status: as for quorate lock.", "Example: quorate lead reports -- ./report-server"})
public final class LeadCommand extends HoldingCommand {

    @Override
    Optional<? extends Lease> hold(Quorate quorate, String name, Optional<Duration> atMost)
            throws InterruptedException {
        if (atMost.filter(Duration::isZero).isPresent()) {
            throw new IllegalArgumentException("an election takes a moment; write for example --wait 1s");
        }
        // The client closes the latch.
        LeaderLatch latch = quorate.leaderLatch(name);
        latch.start();
        try {
            return Optional.of(atMost.isEmpty() ? latch.await() : latch.await(atMost.get()));
        } catch (TimeoutExceededException e) {
            // A further attempt would wait behind this latch.
            latch.closeAsync();
            throw e;
        }
    }

    @Override
    CompletableFuture<QueueView> view(Quorate quorate, String name) {
        return quorate.leaderLatch(name).viewAsync();
    }

    @Override
    Duration shortestWait() {
        return Duration.ofSeconds(1);
    }
}
