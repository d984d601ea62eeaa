package io.quorate.benchmarks;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TooLargeException;
import io.quorate.cli.QuorateCommand;
import io.quorate.cli.connect.Invocation;
import io.quorate.lease.LockLease;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.management.ObjectName;
import picocli.CommandLine;

/**
 * One run of a case of {@link Growth} at one size, in a new namespace. The client of the case also holds an unrelated
 * lock, the <i>bystander</i>.
 */
final class GrowthRun {

    private static final int LIMIT_SECONDS = 30;

    /** A fifth of the default, so that a stalled event loop costs the bystander's lock within the time limit. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);

    /** The costs of a run. The CPU time and the allocations are those of this process. */
    record Cost(long cpuMillis, long serverMillis, long kilobytes, long requests, boolean keptLock, boolean refused) {}

    private final GrowthBackend backend;
    private final String namespace;
    private final Queue<Quorate> clients = new ConcurrentLinkedQueue<>();
    private Cost atStart = new Cost(0, 0, 0, 0, true, false);
    private boolean refused;

    private GrowthRun(GrowthBackend backend) {
        this.backend = backend;
        this.namespace = backend.newNamespace();
    }

    /**
     * Runs a case, and closes its clients.
     *
     * @throws ExecutionException if the case fails or exceeds the time limit
     */
    static Cost measure(GrowthCases.Case subject, GrowthBackend backend, int size)
            throws ExecutionException, InterruptedException {
        GrowthRun run = new GrowthRun(backend);
        FutureTask<Cost> task = new FutureTask<>(() -> run.costOf(subject, size));
        Thread thread = new Thread(task, "growth-" + subject.name());
        thread.start();
        try {
            return task.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new ExecutionException("size " + size + " took more than " + LIMIT_SECONDS + " s", e);
        } catch (ExecutionException e) {
            throw new ExecutionException("size " + size + " failed", e.getCause());
        } finally {
            task.cancel(true);
            // A closing client waits for the leases of threads that are still alive.
            thread.join(1_000);
            CompletableFuture.allOf(
                            run.clients.stream().map(Quorate::closeAsync).toArray(CompletableFuture<?>[]::new))
                    .orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS)
                    .get();
        }
    }

    private Cost costOf(GrowthCases.Case subject, int size) throws Exception {
        Quorate quorate = newClient();
        LockLease bystander = quorate.lock("bystander").acquire();
        start();
        subject.body().run(this, quorate, size);
        Cost atEnd = totals();
        return new Cost(
                atEnd.cpuMillis - atStart.cpuMillis,
                // PostgreSQL's total loses the time of each connection that ends.
                Math.max(0, atEnd.serverMillis - atStart.serverMillis),
                atEnd.kilobytes - atStart.kilobytes,
                atEnd.requests - atStart.requests,
                bystander.isHeld(),
                refused);
    }

    private Cost totals() throws Exception {
        FleetServer.Work work = backend.work();
        // Unlike the sum over all threads, this includes the threads that have ended.
        long bytes = (Long) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        return new Cost(cpu.toMillis(), work.cpu().toMillis(), bytes / 1_000, work.requests(), true, false);
    }

    /** Starts the measurement again, so that it excludes the preparation so far. */
    void start() throws Exception {
        atStart = totals();
    }

    /** Opens a client in the namespace of this run. The end of the run closes it. */
    Quorate newClient() throws InterruptedException {
        Quorate quorate =
                backend.open(Quorate.builder().namespace(Key.of(namespace)).sessionTimeout(SESSION_TIMEOUT));
        clients.add(quorate);
        return quorate;
    }

    /** Runs work that a documented limit may refuse. */
    void mayBeRefused(Callable<?> work) throws Exception {
        try {
            work.call();
        } catch (TooLargeException | IllegalArgumentException e) {
            refused = true;
        }
    }

    /** Returns the path of a file that belongs to this run. */
    Path file(String name) throws IOException {
        return Files.createDirectories(Processes.DISK.resolve(namespace.substring(1)))
                .resolve(name);
    }

    /** Runs the command {@code quorate} in the namespace of this run. */
    void command(Object... arguments) throws ReflectiveOperationException {
        commandIn(namespace, arguments);
    }

    /** Runs the command {@code quorate} in an unused namespace. */
    void commandElsewhere(Object... arguments) throws ReflectiveOperationException {
        commandIn(backend.newNamespace(), arguments);
    }

    /** Runs the command in this process, because the start of a JVM would hide the costs of the smaller size. */
    private void commandIn(String target, Object... arguments) throws ReflectiveOperationException {
        // The command's only public entry point ends the process.
        Method factory = QuorateCommand.class.getDeclaredMethod("commandLine", Invocation.Opener.class, Map.class);
        factory.setAccessible(true);
        Invocation.Opener opener = Quorate.Builder::open;
        CommandLine line = (CommandLine) factory.invoke(null, opener, Map.of());
        StringWriter errors = new StringWriter();
        line.setOut(new PrintWriter(Writer.nullWriter())).setErr(new PrintWriter(errors));
        List<String> words = new ArrayList<>(List.of("--uri", backend.uri(), "--namespace", target));
        for (Object argument : arguments) {
            words.add(argument.toString());
        }
        // The status 1 is an answer, such as that a breaker is open.
        if (line.execute(words.toArray(String[]::new)) > 1) {
            throw new IllegalStateException(words + ": " + errors);
        }
    }
}
