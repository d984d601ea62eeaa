package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.LIMIT;
import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringbootstarter.JasyptSpringBootAutoConfiguration;
import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.postgres.PostgresBackend;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.calls.Attributes;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.annotation.Transactional;

/** Work under a lease may finish while Spring shuts down, and no rival begins before it has. */
@Gate
@NeedsPostgres
final class ShutdownTest {
    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = JasyptSpringBootAutoConfiguration.class,
            excludeName = {
                "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
            })
    static class Application {
        @Bean
        ThreadPoolTaskExecutor workers() {
            ThreadPoolTaskExecutor workers = new ThreadPoolTaskExecutor();
            workers.setWaitForTasksToCompleteOnShutdown(true);
            workers.setAwaitTerminationSeconds(60);
            return workers;
        }
    }

    /** Stops in the phase in which a web server drains its requests. */
    static final class WebServer implements SmartLifecycle {
        private volatile boolean running;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    static final class Witness {
        final CountDownLatch leadersMayEnd = new CountDownLatch(1);
        final CountDownLatch holdersMayEnd = new CountDownLatch(1);
        final List<String> running = new CopyOnWriteArrayList<>();
        final List<String> overlaps = new CopyOnWriteArrayList<>();
        final List<String> rivals = new CopyOnWriteArrayList<>();

        CompletableFuture<String> rivalRuns(String way) {
            if (running.contains(way)) {
                overlaps.add(way);
            }
            rivals.add(way);
            return CompletableFuture.completedFuture(way);
        }
    }

    @Transactional
    static class Work {
        private final JdbcClient jdbc;
        private final Witness witness;

        Work(JdbcClient jdbc, Witness witness) {
            this.jdbc = jdbc;
            this.witness = witness;
        }

        @Locked("lock")
        public int locked() throws InterruptedException {
            return write("lock", witness.holdersMayEnd);
        }

        @Locked("queued")
        public int queued() throws InterruptedException {
            return write("queued", witness.holdersMayEnd);
        }

        @LeaderOnly("leader")
        public void lead() throws InterruptedException {
            write("leader", witness.leadersMayEnd);
        }

        @ClusterScheduled(name = "job", every = "1s")
        public void job() throws InterruptedException {
            write("job", witness.leadersMayEnd);
        }

        private int write(String way, CountDownLatch mayEnd) throws InterruptedException {
            witness.running.add(way);
            try {
                mayEnd.await();
                return jdbc.sql("insert into done values (?)").param(way).update();
            } finally {
                witness.running.remove(way);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "zookeeper", "embedded"})
    void workCommitsBeforeItsRivalBegins(String scheme) throws Exception {
        SERVER.query("drop table if exists done; create table done (way text)");
        try (TestingServer zooKeeper = new TestingServer(scheme.equals("zookeeper"));
                Backend backend = Backends.create(
                        switch (scheme) {
                            case "postgresql" -> SERVER.uri();
                            case "zookeeper" -> "zookeeper://" + zooKeeper.getConnectString() + "/shop";
                            default -> "embedded:?members=3";
                        });
                Quorate rival = Quorate.open(backend)) {
            shutDownBeside(rival, start(backend));
        }
        assertThat(SERVER.query("select string_agg(way, ' ' order by way) from done"))
                .isEqualTo("job leader lock queued");
    }

    /** On PostgreSQL, the application uses its data source. */
    private static ConfigurableApplicationContext start(Backend backend) {
        return new SpringApplicationBuilder(Application.class, WebServer.class, Witness.class, Work.class)
                .web(WebApplicationType.NONE)
                .initializers(context -> {
                    if (!(backend instanceof PostgresBackend)) {
                        context.getBeanFactory().registerSingleton("backend", backend);
                    }
                })
                .properties("spring.main.banner-mode=off", "spring.datasource.url=" + SERVER.jdbcUrl())
                .run();
    }

    private static void shutDownBeside(Quorate rival, ConfigurableApplicationContext application) {
        Work work = application.getBean(Work.class);
        Witness witness = application.getBean(Witness.class);
        WebServer server = application.getBean(WebServer.class);
        ThreadPoolTaskExecutor workers = application.getBean("workers", ThreadPoolTaskExecutor.class);
        workers.submit(work::locked);
        var queued = workers.submit(work::queued);
        new Thread(new FutureTask<>(() -> {
                    work.lead();
                    return true;
                }))
                .start();
        eventually(() -> witness.running.size() == 3);
        rival.lock("lock").callAsync(lease -> witness.rivalRuns("lock"));
        rival.startElection("leader", term -> witness.rivalRuns("leader"));
        rival.startJob("job", Schedule.every(Duration.ofSeconds(1)), run -> witness.rivalRuns("job"));

        CompletableFuture<Void> closed = CompletableFuture.runAsync(application::close);
        try {
            eventually(() -> !server.isRunning());
            witness.leadersMayEnd.countDown();
            eventually(workers.getThreadPoolExecutor()::isShutdown);
            eventually(() -> witness.rivals.containsAll(List.of("leader", "job")));
        } finally {
            witness.leadersMayEnd.countDown();
            witness.holdersMayEnd.countDown();
        }

        assertThat(closed).succeedsWithin(LIMIT);
        eventually(() -> witness.rivals.contains("lock"));
        assertThat(witness.overlaps).isEmpty();
        assertThat(queued).succeedsWithin(LIMIT);
    }

    @ParameterizedTest
    @CsvSource({
        "unrelated, 1s, PT25S",
        "spring.lifecycle.timeout-per-shutdown-phase, 6s, PT5S",
        "spring.task.scheduling.shutdown.await-termination-period, 6m, PT5M"
    })
    void jobGetsFiveSixthsOfSpringsTimeout(String property, String value, Duration expected) {
        try (BareApplication application =
                new BareApplication().with(property, value).started()) {
            assertThat(ShutdownOrder.defaultGrace(new Attributes(application.getBeanFactory())))
                    .isEqualTo(expected);
        }
    }

    static class LongJob {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);

        @ClusterScheduled(name = "long", every = "1s", closeTimeout = "1h")
        void run() throws InterruptedException {
            begun.countDown();
            mayEnd.await();
        }
    }

    /** Spring starts the timeout of a phase only when it has called all beans of that phase. */
    @Test
    void springsTimeoutRunsWhileAJobFinishes() throws InterruptedException {
        BareApplication application = new BareApplication(LongJob.class);
        ShutdownPhase scheduler = new ShutdownPhase(ExecutorConfigurationSupport.DEFAULT_PHASE);
        application.registerBean("scheduler", SmartLifecycle.class, () -> scheduler);
        LongJob job = application.started().getBean(LongJob.class);
        job.begun.await();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(application::close);
        try {
            eventually(() -> !scheduler.isRunning());
            assertThat(closed).isNotDone();
        } finally {
            job.mayEnd.countDown();
        }
        assertThat(closed).succeedsWithin(LIMIT);
    }
}
