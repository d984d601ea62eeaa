package io.quorate.samples.quorum;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.lease.LockLease;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One process of {@link ThreeProcesses}: a member of the quorum, and a worker that counts under a shared lock. */
final class CountingMember {

    static final int GOAL = 9;

    // The parent process looks for lines that begin with these.
    static final String COUNTS = "counts ";
    static final String HOLDS = "holds the lock ";
    static final String DONE = "is done";

    private static final int KILL_AT = 4;
    private static final Key COUNT = Key.of("/count");
    private static final Key KILLED = Key.of("/killed");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final EnsembleMember member;
    private final CountDownLatch endOfInput = new CountDownLatch(1);

    private CountingMember(EnsembleMember member) {
        this.member = member;
    }

    /** Runs the member whose properties are in a file, until the input of this process ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        MemberOptions options = MemberOptions.load(Path.of(args[0]));
        System.out.println("is process " + ProcessHandle.current().pid() + " and waits for a quorum");
        try (EnsembleMember member = EnsembleMember.of(options).start()) {
            new CountingMember(member).run("member-" + options.id());
        }
    }

    private void run(String name) throws InterruptedException {
        inBackground(this::readInput);
        inBackground(this::announceElections);
        if (!member.awaitServing(START_TIMEOUT)) {
            throw new IllegalStateException("there is no quorum: " + member.status());
        }
        // A killed process keeps its lock until its session times out.
        Quorate.Builder builder = Quorate.builder().ownerName(name).sessionTimeout(Duration.ofSeconds(4));
        try (Quorate quorate = builder.open(member.backend())) {
            DistributedCountDownLatch ready = DistributedCountDownLatch.of(quorate, "ready", ThreeProcesses.MEMBERS);
            ready.countDown(name);
            ready.await(START_TIMEOUT);
            int count = 0;
            while (count < GOAL && endOfInput.getCount() > 0) {
                try (LockLease lease = quorate.lock("count").acquire(START_TIMEOUT)) {
                    count = step(quorate, lease);
                } catch (CommitFailedException e) {
                    System.out.println("lost the lock before it could count, so nothing was written");
                }
            }
            System.out.println(DONE);
            // The other process needs this member for its quorum.
            endOfInput.await();
        }
    }

    /** Reads the count, and writes the next number. Without the lock, two processes would write the same one. */
    private int step(Quorate quorate, LockLease lease) throws InterruptedException {
        int count = quorate.get(COUNT)
                .map(entry ->
                        Integer.parseInt(entry.optionalValue().orElseThrow().utf8()))
                .orElse(0);
        // The quorum refuses this write if the lease has ended by then.
        Commit.Builder write = Commit.builder().guard(lease.guard());
        if (count == KILL_AT && quorate.get(KILLED).isEmpty()) {
            // The other members pass the lock on until the leader has it.
            if (leads()) {
                quorate.commit(write.create(KILLED, Bytes.EMPTY).build());
                System.out.println(HOLDS + "with token " + lease.token() + ", and is the leader");
                endOfInput.await();
            }
        } else if (count < GOAL && pause(200)) {
            Bytes next = Bytes.utf8(Integer.toString(++count));
            quorate.commit((count == 1 ? write.create(COUNT, next) : write.update(COUNT, next)).build());
            System.out.println(COUNTS + count + " with token " + lease.token());
        }
        return count;
    }

    private boolean leads() {
        return member.leader() == member.status().id();
    }

    private void announceElections() {
        boolean led = false;
        while (pause(10)) {
            boolean leads = leads();
            if (leads && !led) {
                System.out.println("is elected as the leader");
            }
            led = leads;
        }
    }

    /** Waits, and returns whether this process should continue. */
    private boolean pause(long millis) {
        try {
            return !endOfInput.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The input also ends if the parent process dies. */
    private void readInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.out.println("cannot read its input: " + e);
        } finally {
            endOfInput.countDown();
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }
}
