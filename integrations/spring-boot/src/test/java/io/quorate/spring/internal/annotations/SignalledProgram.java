package io.quorate.spring.internal.annotations;

import io.quorate.Quorate;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The programs that {@link SigtermTest} runs in processes of their own, with default settings. */
enum SignalledProgram {
    LEADER_THAT_ASKS("stopped by shouldStop", AskingLeader.class),
    LEADER_WITH_CALLBACK("stopped by onStop", NotifiedLeader.class),
    LEADER_THAT_BLOCKS("stopped by an interrupt", BlockedLeader.class),
    JOB("stopped by an interrupt", LongJob.class),
    JOB_BESIDE_REQUEST("stopped by an interrupt", LongJob.class, BusyWebServer.class),
    LEASE_FOR_LIFE("stopped by SESSION_CLOSED");

    static final String WORKING = "the work has begun";

    /** The line that the program prints when its work ends. */
    final String lastLine;

    @SuppressWarnings("ImmutableEnumChecker") // Never changed.
    private final Class<?>[] beans;

    SignalledProgram(String lastLine, Class<?>... beans) {
        this.lastLine = lastLine;
        this.beans = beans;
    }

    /** Takes the program and the URI of the backend. */
    public static void main(String[] args) throws InterruptedException {
        SignalledProgram program = valueOf(args[0]);
        if (program == LEASE_FOR_LIFE) {
            Quorate quorate = Quorate.open(args[1]);
            Runtime.getRuntime().addShutdownHook(new Thread(quorate::close));
            Lease lease = quorate.lock(program.name()).acquire();
            lease.onLost(cause -> System.out.println("stopped by " + cause));
            System.out.println(WORKING);
        } else {
            String backend =
                    args[1].startsWith("member:") ? args[1].replace("member:", "member.config=") : "uri=" + args[1];
            new SpringApplicationBuilder(Application.class)
                    .sources(program.beans)
                    .web(WebApplicationType.NONE)
                    .run("--quorate." + backend, "--work=" + program);
        }
        new CountDownLatch(1).await();
    }

    private static void workUntilInterrupted() {
        System.out.println(WORKING);
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            System.out.println("stopped by an interrupt");
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration({QuorateAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    static class Application {}

    static class AskingLeader {
        private final CurrentLease current;

        AskingLeader(CurrentLease current) {
            this.current = current;
        }

        @Scheduled(fixedDelay = 100)
        @LeaderOnly("${work}")
        public void poll() {
            Leadership term = current.leadership();
            System.out.println(WORKING);
            while (!term.shouldStop()) {
                RealTime.sleep(Duration.ofMillis(20), "paces the loop");
            }
            System.out.println(Thread.interrupted() ? "stopped by an interrupt" : "stopped by shouldStop");
        }
    }

    static class NotifiedLeader {
        private final CurrentLease current;

        NotifiedLeader(CurrentLease current) {
            this.current = current;
        }

        @Scheduled(fixedDelay = 100)
        @LeaderOnly("${work}")
        public void consume() throws InterruptedException {
            CountDownLatch stop = new CountDownLatch(1);
            current.leadership().onStop(stop::countDown);
            System.out.println(WORKING);
            stop.await();
            System.out.println("stopped by onStop");
        }
    }

    static class BlockedLeader {
        @Scheduled(fixedDelay = 100)
        @LeaderOnly("${work}")
        public void consume() {
            workUntilInterrupted();
        }
    }

    static class LongJob {
        @ClusterScheduled(name = "${work}", every = "1s")
        public void report() {
            workUntilInterrupted();
        }
    }

    /** Needs ten seconds in the phase in which a web server waits for its requests. */
    static final class BusyWebServer implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            RealTime.sleep(Duration.ofSeconds(10), "is the length of a request");
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }
}
