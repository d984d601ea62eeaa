package io.quorate.cli.process;

import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.QueueView;
import io.quorate.lock.DistributedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** Runs a command while it holds a lock. */
@Command(
        name = "lock",
        description =
                "Runs a command while this process holds a lock, and releases the lock when all its processes have ended.",
        footer = {
            "",
            "Exit status: that of the command; 123 if the lock was lost and the command was stopped, 124 if the lock was not free in time,"
                    + " 125 if quorate failed, 127 if the command was not found.",
            "Example: quorate lock backup --wait 10s -- pg_dump --file=shop.sql shop"
        })
public final class LockCommand extends HoldingCommand {

    @Override
    Optional<? extends Lease> hold(Quorate quorate, String name, Optional<Duration> atMost)
            throws InterruptedException {
        DistributedLock lock = quorate.lock(name);
        if (atMost.isEmpty()) {
            return Optional.of(lock.acquire());
        }
        return atMost.get().isZero() ? lock.tryAcquire() : Optional.of(lock.acquire(atMost.get()));
    }

    @Override
    CompletableFuture<QueueView> view(Quorate quorate, String name) {
        return quorate.lock(name).viewAsync();
    }

    @Override
    Duration shortestWait() {
        return Duration.ZERO;
    }
}
