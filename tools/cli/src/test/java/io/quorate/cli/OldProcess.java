package io.quorate.cli;

import static io.quorate.cli.OldInstance.LIMIT;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Runs an {@link OldInstance} for {@link ClientUpgrade}. It takes the URI of a backend and a directory, answers each
 * line of its input with one line, and exits when the input ends or a command fails.
 *
 * <pre>
 * fill    -> filled                       uses every recipe
 * acquire -> LOCK-TOKEN LEADER-TOKEN      waits for the lock, and then for the leadership
 * work    -> worked                       waits for a renewal, and writes under both leases
 * release -> released                     releases both leases
 * sold    -> NUMBER                       reads a counter
 * </pre>
 *
 * <p>{@code .ci/upgrade} compiles this program against the jars of an earlier commit, and prefers that commit's copy of
 * the source. Keep the commands compatible, and use only test classes that the earlier commit has.
 */
final class OldProcess {

    /** The name of the lock and of the election. */
    static final String NAME = "handover";

    private OldProcess() {}

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Backend backend = Backends.create(arguments[0]);
                OldInstance old = new OldInstance(backend)) {
            for (String command = input.readLine(); command != null; command = input.readLine()) {
                switch (command) {
                    case "fill" -> {
                        old.fill(Path.of(arguments[1]));
                        System.out.println("filled");
                    }
                    case "acquire" -> hold(old.client, input);
                    case "sold" ->
                        System.out.println(old.client.atomicLong("sold").get());
                    default -> throw new IllegalArgumentException("unexpected command: " + command);
                }
            }
        }
    }

    /** Holds both leases for as long as the commands are {@code work}. */
    private static void hold(Quorate client, BufferedReader input) throws Exception {
        try (LockLease lock = client.lock(NAME).acquire(LIMIT);
                LeaderLatch latch = client.leaderLatch(NAME)) {
            latch.start();
            Lease leadership = latch.await(LIMIT);
            System.out.println(lock.token() + " " + leadership.token());
            while ("work".equals(input.readLine())) {
                awaitRenewal(lock);
                client.commit(Commit.builder()
                        .guard(lock.guard())
                        .guard(leadership.guard())
                        .create(Key.of("/work-" + lock.token()), Bytes.EMPTY)
                        .build());
                lock.ensureHeld();
                leadership.ensureHeld();
                System.out.println("worked");
            }
        }
        System.out.println("released");
    }

    /** A lease outlasts an upgrade even if renewals no longer work. Only a renewal increases the remaining time. */
    private static void awaitRenewal(Lease lease) {
        Duration[] previous = {lease.remaining()};
        OldInstance.until(() -> {
            lease.ensureHeld();
            Duration before = previous[0];
            previous[0] = lease.remaining();
            return previous[0].compareTo(before) > 0;
        });
    }
}
