package io.quorate.samples.leader;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Contender;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.time.Duration;
import java.util.Optional;

/** A client that takes no part in an election, and sends its requests to whichever instance leads. */
public final class LeaderAddress {

    private LeaderAddress() {}

    /**
     * Lets an instance lead under an address, and another client find it.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0]);
                Quorate primary = Quorate.open(backend);
                Quorate caller = Quorate.open(backend)) {
            lead(primary);
            call(caller);
        }
    }

    private static void lead(Quorate quorate) {
        LeaderLatch.builder("billing").address("10.0.0.7:8080").build(quorate).start();
    }

    private static void call(Quorate quorate) throws InterruptedException {
        try (Watcher<Optional<Contender>> billing = quorate.watchLeader("billing")) {
            Contender leader =
                    billing.await(Optional::isPresent, Duration.ofSeconds(10)).orElseThrow();
            System.out.println("Sends the invoice to " + leader.address().orElse("no address"));
        }
    }
}
