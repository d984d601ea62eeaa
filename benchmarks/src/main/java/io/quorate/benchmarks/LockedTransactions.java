package io.quorate.benchmarks;

import io.quorate.benchmarks.SeatSales.BoxOffice;
import io.quorate.spi.Backend;
import io.quorate.support.postgres.MySqlServer;
import io.quorate.support.postgres.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.springframework.context.ConfigurableApplicationContext;

/** Measures a {@code @Locked @Transactional} method with and without the fence, on the embedded quorum. */
public final class LockedTransactions {

    private static final List<Integer> THREADS = List.of(1, 8);
    private static final int ROUNDS = 11;
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    private final Backend backend;
    private final AtomicLong seats = new AtomicLong();
    private final List<List<String>> rows = new ArrayList<>();

    private LockedTransactions(Backend backend) {
        this.backend = backend;
    }

    /** Measures on each database, and writes the table of the page. */
    public static void main(String[] args) throws Exception {
        Processes.deleteFiles();
        QuorateMembers quorum = new QuorateMembers(Processes.DISK);
        try {
            LockedTransactions run = new LockedTransactions(quorum.backend());
            try (PostgresServer server = PostgresService.startServer()) {
                run.measure("PostgreSQL", server.jdbcUrl());
            }
            // These are MariaDB's defaults, where the server for tests differs from them.
            try (MySqlServer server = MySqlServer.mariaDb(
                    "--skip-debug-no-sync",
                    "--innodb-flush-log-at-trx-commit=1",
                    "--innodb-doublewrite=1",
                    "--innodb-buffer-pool-size=128M",
                    "--innodb-log-file-size=96M")) {
                run.measure("MariaDB", server.jdbcUrl("shop"));
            }
            run.write();
        } finally {
            quorum.stop();
            Processes.deleteFiles();
        }
    }

    private void measure(String database, String url) throws Exception {
        // With "required", a transaction that is not fenced fails the run.
        try (ConfigurableApplicationContext with = SeatSales.start(backend, url, "required");
                ConfigurableApplicationContext without = SeatSales.start(backend, url, "off")) {
            List<BoxOffice> offices = List.of(with.getBean(BoxOffice.class), without.getBean(BoxOffice.class));
            for (BoxOffice office : offices) {
                rate(office, THREADS.get(THREADS.size() - 1), WARM_UP);
            }
            for (int threads : THREADS) {
                rows.add(row(database, offices, threads));
            }
        }
    }

    private List<String> row(String database, List<BoxOffice> offices, int threads) throws Exception {
        double[][] rates = new double[2][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            // The two sides go first alternately.
            for (int side : List.of(round % 2, 1 - round % 2)) {
                rates[side][round] = rate(offices.get(side), threads, ROUND);
            }
        }
        return List.of(
                database + ", " + threads + (threads == 1 ? " thread" : " threads"),
                Results.spread(Results.ratios(rates[0], rates[1])),
                Results.format(Results.median(rates[0])),
                Results.format(Results.median(rates[1])));
    }

    /** Returns the transactions a second. Each thread has its own lock. */
    private double rate(BoxOffice office, int threads, Duration time) throws Exception {
        long firstSeat = seats.get();
        long beganNanos = System.nanoTime();
        List<Callable<Boolean>> sellers = IntStream.range(0, threads)
                .<Callable<Boolean>>mapToObj(hall -> () -> {
                    while (System.nanoTime() - beganNanos < time.toNanos()) {
                        office.sell(hall, seats.getAndIncrement());
                    }
                    return true;
                })
                .toList();
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Boolean> seller : executor.invokeAll(sellers)) {
                seller.get();
            }
        } finally {
            executor.shutdown();
        }
        return (seats.get() - firstSeat) * 1e9 / (System.nanoTime() - beganNanos);
    }

    private void write() throws Exception {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "`.ci/bench fence` at commit %s on %s. Java %s, %d processors, %s.",
                System.getProperty("bench.commit"),
                LocalDate.now(ZoneOffset.UTC),
                System.getProperty("java.version"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name")));
        lines.add("");
        lines.addAll(Table.of(List.of("transactions/s", "ratio (range)", "with the fence", "without it"), rows));
        lines.forEach(System.out::println);
        new Page(Path.of("docs/benchmarks.md")).replace("fence", lines);
    }
}
