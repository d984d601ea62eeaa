package io.quorate.benchmarks;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures one subject, in a process of its own. The members keep running between the measurements.
 *
 * <p>The argument is the subject. Each line of the input names a row and the seconds of its load. The worker answers
 * with {@value #FIGURE} and the figure. After a failure, it answers with {@value #FAILED} and the reason, and ends.
 */
final class Worker {

    static final String FIGURE = "figure ";
    static final String FAILED = "failed ";

    private static final int MEMBERS = 3;
    private static final int STARTS = 10;
    private static final int ENTRIES = 100_000;
    private static final int IN_FLIGHT = 1_000;
    private static final int WRITES_TO_FILL_LOG = 100_000;
    private static final int HEAP_SAMPLES = 20;
    private static final int WRITING_SECONDS_BEFORE_KILL = 5;

    private final Subject subject;
    private final List<Client> clients = new ArrayList<>();
    private @Nullable Service service;
    private @Nullable Growth growth;

    private Worker(Subject subject) {
        this.subject = subject;
    }

    /** Measures and prints. */
    public static void main(String[] args) {
        Worker worker = new Worker(Subject.valueOf(args[0]));
        try (Scanner commands = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (commands.hasNext()) {
                Row row = Row.valueOf(commands.next());
                Figure figure = worker.measure(row, Double.parseDouble(commands.next()));
                if (row.isRate() && worker.service != null && worker.service.leaderServesClients()) {
                    throw new IllegalStateException(
                            "a member that serves clients has become the leader: run the row again");
                }
                System.out.println(FIGURE + figure);
            }
        } catch (Exception | Error e) {
            e.printStackTrace();
            System.out.println(FAILED + e.getMessage());
        } finally {
            if (worker.service instanceof PostgresService postgres) {
                // Its files are outside of the directory of the run.
                postgres.close();
            }
            ProcessHandle.current().children().forEach(Processes::kill);
            // Some libraries leave threads behind.
            System.exit(0);
        }
    }

    private Figure measure(Row row, double seconds) throws Exception {
        return switch (row) {
            case EVERYDAY -> Load.everyday(client(0));
            case IDLE -> {
                client(0);
                yield Load.idle();
            }
            case LOAD_START -> locks(8, 10);
            case LOAD_MIDDLE -> locks(8, 20);
            case LOADED_8 -> locks(8, 15);
            case LOADED_64 -> locks(64, 15);
            case LOCK_1 -> locks(1, seconds);
            case LOCK_8 -> locks(8, seconds);
            case LOCK_64 -> locks(64, seconds);
            case HANDOVER_2 -> handOvers(2, seconds);
            case HANDOVER_16 -> handOvers(16, seconds);
            case WRITE -> writes(client(0), seconds);
            case WRITES -> Load.inFlight(IN_FLIGHT, seconds, client(0)::commitAsync);
            case KILL -> {
                Client writer = client(0);
                writes(writer, WRITING_SECONDS_BEFORE_KILL);
                yield Load.gap(writer, service().leader());
            }
            case STARTS_1 -> starts(1);
            case STARTS_3 -> starts(3);
            case BREAKER_1 -> BreakerBenchmark.measure(subject, 1);
            case BREAKER_2 -> BreakerBenchmark.measure(subject, 2);
            case HEAP -> heap();
            case ENTRIES_1000 -> growth(1, 1_000, seconds);
            case SESSIONS_1000 -> growth(1_000, 1_000, seconds);
            case ENTRIES_MILLION -> growth(1, 998_000, seconds);
            case FORCE -> Machine.force(seconds);
            case ROUND_TRIP -> Machine.roundTrip(seconds);
            case REPLACE_1000 -> Machine.replace(1_000, seconds);
            case REPLACE_MILLION -> Machine.replace(998_000, seconds);
        };
    }

    private Service service() throws Exception {
        Service running = service;
        if (running == null) {
            running = subject.start(MEMBERS);
            service = running;
        }
        return running;
    }

    private Client client(int number) throws Exception {
        while (clients.size() <= number) {
            clients.add(service().client(clients.size()));
        }
        return clients.get(number);
    }

    private Figure locks(int threads, double seconds) throws Exception {
        Client client = client(0);
        return Load.onThreads(threads, seconds, i -> client.lock("own-" + i, () -> true));
    }

    /** A client that acquires the lock again after its own release does not count. */
    private Figure handOvers(int competing, double seconds) throws Exception {
        AtomicInteger holder = new AtomicInteger(-1);
        return Load.onThreads(competing, seconds, i -> client(i).lock("shared", () -> holder.getAndSet(i) != i));
    }

    private static Figure writes(Client client, double seconds) throws Exception {
        return Load.onThreads(1, seconds, i -> () -> {
            client.commit();
            return true;
        });
    }

    private Figure growth(int sessions, int entries, double seconds) throws Exception {
        if (growth == null) {
            growth = new Growth(service().backend(), sessions, entries);
        }
        return Load.inFlight(IN_FLIGHT, seconds, growth::write);
    }

    private Figure starts(int members) throws Exception {
        double[] millis = new double[STARTS];
        for (int i = 0; i < STARTS; i++) {
            long begin = System.nanoTime();
            try (Service started = subject.start(members);
                    Client client = started.client(0)) {
                client.lock("orders", () -> true).run();
            }
            millis[i] = (System.nanoTime() - begin) / 1e6;
        }
        double sum = Arrays.stream(millis).sum();
        Arrays.sort(millis);
        return new Figure(sum, millis[STARTS / 2], millis[STARTS - 1], Double.NaN);
    }

    private Figure heap() throws Exception {
        service = subject == Subject.QUORATE_IN_PROCESS ? InProcess.durableQuorate() : subject.start(1);
        Client client = client(0);
        double before = usedHeap(client);
        client.fill(ENTRIES);
        return Figure.of((usedHeap(client) - before) / ENTRIES);
    }

    /**
     * Returns the mean of many measurements with writes between them. A system may keep recent writes in memory and
     * drop them again, so a single measurement would depend on its moment.
     */
    private static double usedHeap(Client client) throws InterruptedException {
        write(client, WRITES_TO_FILL_LOG);
        long sum = 0;
        for (int i = 0; i < HEAP_SAMPLES; i++) {
            write(client, WRITES_TO_FILL_LOG / HEAP_SAMPLES);
            // A snapshot under way holds a second copy of the entries.
            Processes.awaitIdle();
            System.gc();
            sum += Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
        return (double) sum / HEAP_SAMPLES;
    }

    private static void write(Client client, int count) {
        for (int i = 0; i < count / IN_FLIGHT; i++) {
            CompletableFuture.allOf(Stream.generate(client::commitAsync)
                            .limit(IN_FLIGHT)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }
}
