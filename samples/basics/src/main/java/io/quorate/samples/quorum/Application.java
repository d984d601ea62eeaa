package io.quorate.samples.quorum;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.lease.LockLease;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** The application of {@link ThreeProcesses}. It uses the four recipes, and does not know its backend. */
final class Application {

    static final int CALLS = 20;

    private static final int RECOVERY_CALLS = 1_000;
    private static final Key COUNT = Key.of("/count");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    record Settings(@DefaultValue("3") int goal) {}

    private final Quorate quorate;
    private final URI service;
    private final ConfigWatcher<Settings> settings;
    private final CircuitBreaker breaker;

    private Application(Quorate quorate, URI service, ConfigWatcher<Settings> settings, CircuitBreaker breaker) {
        this.quorate = quorate;
        this.service = service;
        this.settings = settings;
        this.breaker = breaker;
    }

    /** Starts the application, which runs until its client is closed. */
    static Application start(Quorate quorate, URI service) throws InterruptedException {
        ConfigWatcher<Settings> settings = ConfigWatcher.builder("settings", Settings.class)
                .require(value -> value.goal() > 0, "the goal must be positive")
                .start(quorate);
        settings.await(TIMEOUT);
        settings.onChange(
                change -> System.out.println("runs with " + change.after().value()));

        CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(3)
                .waitDurationInOpenState(Duration.ofMillis(500))
                .permittedNumberOfCallsInHalfOpenState(2)
                .build();
        return new Application(quorate, service, settings, CircuitBreaker.of(quorate, "service", options));
    }

    void stop() {
        quorate.close();
    }

    void joinElection() {
        quorate.startElection("leader", leadership -> {
            System.out.println("leads in term " + leadership.term());
            try {
                Thread.sleep(Long.MAX_VALUE); // The signal to stop interrupts this.
            } finally {
                System.out.println("stops leading");
            }
        });
    }

    /** Counts up to the configured goal. Without the lock, two processes would write the same number. */
    void count() throws InterruptedException {
        while (true) {
            try (LockLease lease = quorate.lock("count").acquire(TIMEOUT)) {
                int next = read() + 1;
                if (next > settings.current().value().goal()) {
                    return;
                }
                Thread.sleep(50); // Stands for work.
                write(next, lease);
            }
        }
    }

    /** Writes after the lease has ended, as a process would after a long pause. */
    void writeTooLate() throws InterruptedException {
        LockLease lease = quorate.lock("count").acquire(TIMEOUT);
        lease.closeAsync().join();
        write(read() + 1, lease);
    }

    /** Takes the lock, and keeps it until the process ends. */
    void holdLock() throws InterruptedException {
        LockLease lease = quorate.lock("count").acquire(TIMEOUT);
        System.out.println("holds the lock with token " + lease.token());
    }

    private int read() throws InterruptedException {
        return quorate.get(COUNT)
                .map(entry ->
                        Integer.parseInt(entry.optionalValue().orElseThrow().utf8()))
                .orElse(0);
    }

    private void write(int number, LockLease lease) throws InterruptedException {
        Commit.Builder commit = Commit.builder().guard(lease.guard());
        Bytes value = Bytes.utf8(Integer.toString(number));
        try {
            quorate.commit((number == 1 ? commit.create(COUNT, value) : commit.update(COUNT, value)).build());
            System.out.println("counts " + number + " with token " + lease.token());
        } catch (CommitFailedException e) {
            System.out.println("cannot write: the backend refuses the stale token " + lease.token());
        }
    }

    void publishGoal(String goal) throws InterruptedException {
        try {
            quorate.configPublisher("settings").publish(ConfigUpdate.create().set("goal", goal));
        } catch (ConfigRefusedException e) {
            System.out.println("cannot publish: " + e.check().reasons());
        }
    }

    void callService() {
        for (int i = 0; i < CALLS; i++) {
            tryCall();
        }
        System.out.println("has made " + CALLS + " calls, and its breaker is " + breaker.state());
    }

    void awaitRecovery() throws InterruptedException {
        for (int i = 0; i < RECOVERY_CALLS; i++) {
            if (tryCall() && breaker.state() == CircuitBreaker.State.CLOSED) {
                System.out.println("reaches the service, and its breaker is CLOSED");
                return;
            }
            Thread.sleep(20);
        }
        throw new IllegalStateException("the breaker did not close");
    }

    private boolean tryCall() {
        try {
            breaker.run(() -> LocalService.call(service));
            return true;
        } catch (IOException | CircuitBreakerOpenException e) {
            return false;
        }
    }
}
