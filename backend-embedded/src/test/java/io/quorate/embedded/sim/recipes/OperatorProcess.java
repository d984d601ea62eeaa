package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.backup.Backups;
import io.quorate.embedded.sim.ClientProcess;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.Backend;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.PagedExport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process that runs one blocking command of {@link Backups}. The simulation advances while the command
 * waits, so that no second thread is needed. Namespaces of the one ensemble stand for backends.
 */
final class OperatorProcess implements ClientProcess.Resident {

    /** A blocking call. */
    interface Command {
        void run(Backups commands, OperatorProcess operator) throws IOException, InterruptedException;
    }

    /** The operator kills a command that waits this long for one answer. */
    private static final long MAX_WAIT_MICROS = 5_000_000;

    private final SimulatedEngine engine;
    private final Runnable step;
    private final Path directory;
    private final ClientProcess process;
    private final List<Session> sessions = new ArrayList<>();

    /** The number of waits until the operator interrupts or kills the command; negative for never. */
    private int waitsLeft;

    private String result = "runs";

    OperatorProcess(SimulatedEngine engine, int number, Runnable step, Path directory) {
        this.engine = engine;
        this.step = step;
        this.directory = directory;
        this.process = engine.newProcess(number, this);
        this.waitsLeft = engine.random().chance(0.3) ? engine.random().below(45) : -1;
    }

    /** Runs the command, and ends the process. Returns the kind of failure, if any. */
    Optional<BackupEvent> run(Key place, Command command) {
        Quorate client = Quorate.builder()
                .ownerName("operator")
                .operator("operator", "a simulation")
                .sessionTimeout(Duration.ofMillis(engine.random().between(600, 2_000)))
                .callbackExecutor(new SteppingLoop())
                .openLazily(backendOf(place));
        try {
            command.run(Backups.of(client.admin()), this);
            result = "succeeded";
            return Optional.empty();
        } catch (InterruptedException | ClosedByInterruptException e) {
            result = "was interrupted";
            return Optional.of(BackupEvent.COMMAND_INTERRUPTED);
        } catch (QuorateException e) {
            result = withoutDirectory("failed with " + e);
            return Optional.of(BackupEvent.COMMAND_FAILED);
        } catch (InternalError e) {
            if (e.getCause() instanceof RuntimeException violation) {
                throw violation;
            }
            result = "was killed";
            return Optional.of(BackupEvent.COMMAND_KILLED);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Thread.interrupted();
            engine.trace("*", describe());
            process.die();
            engine.remove(process);
        }
    }

    /** Returns a backend that consists of one namespace. Some of them export as ZooKeeper does. */
    Backend backendOf(Key place) {
        Backend ensemble = process.newBackend();
        Backend backend = AlteredBackend.intercepting(ensemble, (target, method, arguments, call) -> switch (method) {
            case "address" -> place.name();
            case "open" -> open(ensemble, (SessionOptions) requireNonNull(arguments.get(0)), place);
            case "commit" -> ((Session) target).commit(withoutDirectory((Commit) requireNonNull(arguments.get(0))));
            // The blocking form would wait in real time.
            case "close" -> ((Session) target).closeAsync();
            default -> call.get();
        });
        return engine.random().chance(0.5) ? PagedExport.on(backend, 3) : backend;
    }

    private CompletableFuture<Session> open(Backend ensemble, SessionOptions options, Key place) {
        return ensemble.open(options.toBuilder().namespace(place).build()).thenApply(session -> {
            if (options.ownerName().startsWith("backup tool")) {
                sessions.add(session);
            }
            return session;
        });
    }

    /** A restore stores the name of a file. The temporary directory must not influence the schedule. */
    private Commit withoutDirectory(Commit commit) {
        List<Op> ops = new ArrayList<>(commit.ops());
        ops.replaceAll(op -> op instanceof Op.Create create && create.value() != null
                ? new Op.Create(
                        op.key(), Bytes.utf8(withoutDirectory(create.value().utf8())), create.lifetime())
                : op);
        return new Commit(commit.guards(), ops);
    }

    private String withoutDirectory(String text) {
        return text.replace(directory.toString(), "");
    }

    /** Returns whether a commit of the command may still arrive. */
    boolean hasOpenSession() {
        return sessions.stream().anyMatch(session -> engine.isOpen(session.id().value()));
    }

    @Override
    public @Nullable Session session() {
        return sessions.isEmpty() ? null : sessions.get(sessions.size() - 1);
    }

    @Override
    public String describe() {
        return "the command of c" + process.number() + " " + result;
    }

    private void waitFor(CompletableFuture<?> future) {
        boolean stops = waitsLeft-- == 0;
        long end = engine.now() + (stops ? engine.random().between(0, 10_000) : MAX_WAIT_MICROS);
        try {
            while (!future.isDone() && !process.isDead() && engine.now() < end) {
                step.run();
            }
        } catch (RuntimeException violation) {
            throw new InternalError(violation);
        }
        if (stops && engine.random().chance(0.5)) {
            Thread.currentThread().interrupt();
        } else if (stops || !future.isDone()) {
            // A command undoes nothing after this error.
            throw new InternalError("killed");
        }
    }

    /** Gives the client the simulation's own time, because a wait for old leases relies on a clock that never leaps. */
    private final class SteppingLoop implements EventLoop {

        @Override
        public void execute(Runnable task) {
            schedule(task, Duration.ZERO);
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            AtomicBoolean isCancelled = new AtomicBoolean();
            engine.after(delay.toNanos() / 1_000, () -> {
                if (!isCancelled.get() && !process.isDead()) {
                    task.run();
                }
            });
            return () -> isCancelled.set(true);
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> runUntil(
                Supplier<CompletableFuture<T>> operation, Duration atMost) {
            CompletableFuture<T> future = operation.get();
            waitFor(future);
            return future;
        }

        @Override
        public Ticker ticker() {
            return Ticker.virtual(() -> engine.now() * 1_000);
        }

        @Override
        public boolean inEventLoop() {
            return false;
        }
    }
}
