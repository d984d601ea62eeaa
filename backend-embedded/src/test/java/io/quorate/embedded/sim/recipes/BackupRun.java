package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.backup.Doubt;
import io.quorate.embedded.sim.SimRandom;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.Generation;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A random schedule of backups, restores and moves on the full engine, with all its faults and a
 * {@link MovingApplication}. The operator repeats or cancels each command that does not succeed. The faults end at a
 * random time, and all commands must then come to an end.
 */
public final class BackupRun {

    private static final int COMMANDS = 5;
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final long LONGEST_FAULTS_MICROS = 12_000_000;

    /** The time for one command with its repetitions, after the faults. */
    private static final long PROGRESS_MICROS = 90_000_000;

    /** A backup, and the values that it has. */
    private record Saved(Path file, Map<String, String> data) {}

    private final long seed;
    private final SimulatedEngine engine;
    private final SimRandom random;
    private final MovingApplication application;
    private final List<BackupEvent> sightings = new ArrayList<>();
    private final List<Saved> backups = new ArrayList<>();
    private final List<OperatorProcess> operators = new ArrayList<>();
    private Path directory = Path.of("set by run");
    private int numbers;
    private long deadline;
    private Key home = Key.of("/first");
    private @Nullable Key formerHome;
    private boolean isAheadOfClock;

    /** Creates the schedule of a seed. */
    public BackupRun(long seed) {
        this.seed = seed;
        this.engine = new SimulatedEngine(seed);
        this.random = engine.random();
        this.application = new MovingApplication(engine, () -> ++numbers);
    }

    /** Sets a receiver for the trace, which gets one line for each event. */
    public BackupRun trace(Consumer<String> tracer) {
        engine.trace(tracer);
        return this;
    }

    /** Returns the situations so far, in order. */
    public List<BackupEvent> sightings() {
        return List.copyOf(sightings);
    }

    /** Runs until the end, or until a condition is violated. */
    public RecipeRun.Outcome run() {
        String failure = null;
        try {
            directory = Files.createTempDirectory("quorate-simulation");
            try {
                runCommands();
            } finally {
                deleteFiles();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure = RecipeRun.describe(e);
        }
        return new RecipeRun.Outcome(seed, engine.events(), engine.traceHash(), failure);
    }

    private void runCommands() throws IOException, InterruptedException {
        engine.begin();
        application.restartAt(home);
        engine.after(random.between(1, LONGEST_FAULTS_MICROS), engine::heal);
        awaitGrant();
        for (int i = 0; i < COMMANDS; i++) {
            pause();
            if (random.chance(0.3)) {
                application.cutOffHolder();
            }
            switch (backups.isEmpty() ? 0 : random.below(6)) {
                case 0 -> backUp();
                case 1, 2 -> restoreInPlace();
                case 3 -> restoreAfterLoss();
                default -> move();
            }
            awaitGrant();
            application.checkWritesAreIn(home);
        }
        engine.checkEnd();
    }

    // ---- commands

    private void backUp() throws IOException, InterruptedException {
        Path file = directory.resolve(++numbers + ".backup");
        long begun;
        do {
            begun = engine.committedIndex();
        } while (!succeeds(
                "backup",
                (commands, operator) -> commands.backup(file, options().build())));
        Saved saved = new Saved(file, contentOf(file));
        checkOneRevision(saved.data(), begun);
        backups.add(saved);
        sightings.add(BackupEvent.BACKUP_COMPLETED);
        if (!dataAt(home, begun).equals(dataAt(home, engine.committedIndex()))) {
            sightings.add(BackupEvent.BACKUP_DURING_WRITES);
        }
    }

    private void restoreInPlace() throws IOException {
        Path file = copyOf(backups.get(random.below(backups.size())).file());
        // No other backend has holders, so the restore may rely on the tickets that it sees.
        BackupOptions.Builder options = options().clientsStopped(random.chance(0.8));
        if (!isAheadOfClock && random.chance(0.5)) {
            isAheadOfClock = true;
            options.tokensAbove(Generation.revisionAt(START.plus(Duration.ofDays(14))));
        }
        Bytes before = generation();
        while (!succeeds("restore", (commands, operator) -> commands.restore(file, options.build()))) {
            // A command that seems to have failed may have opened the new generation.
            if (cancels((commands, operator) -> commands.cancelRestore())
                    && generation().equals(before)) {
                sightings.add(BackupEvent.RESTORE_CANCELLED);
                return;
            }
        }
        application.forgetWrites();
        application.restartAt(home);
        sightings.add(BackupEvent.RESTORE_IN_PLACE_COMPLETED);
    }

    private void restoreAfterLoss() throws IOException {
        Saved saved = backups.get(random.below(backups.size()));
        Path file = copyOf(saved.file());
        application.lose(home);
        home = newPlace();
        BackupOptions options = options()
                .tokensAbove(isAheadOfClock ? application.highestToken() : 0)
                .build();
        boolean isDone = false;
        while (!isDone) {
            isDone = succeeds("restore after a loss", (commands, operator) -> commands.restore(file, options));
        }
        Map<String, String> restored = dataAt(home, engine.committedIndex());
        if (!restored.equals(saved.data())) {
            engine.violated("RestoreIsComplete", home + " has " + restored + " instead of " + saved.data());
        }
        application.forgetWrites();
        application.restartAt(home);
        sightings.add(BackupEvent.RESTORE_AFTER_LOSS_COMPLETED);
    }

    private void move() {
        Key target = formerHome != null && random.chance(0.6) ? formerHome : newPlace();
        long begun = engine.committedIndex();
        OperatorProcess.Command move = (commands, operator) -> commands.move(
                operator.backendOf(target), target.name(), options().build());
        while (!succeeds("move to " + target, move)) {
            if (cancels((commands, operator) -> commands.cancelMove(operator.backendOf(target)))) {
                sightings.add(BackupEvent.MOVE_CANCELLED);
                return;
            }
        }
        if (Objects.equals(target, formerHome)) {
            // An instance that has kept the old place may already write there.
            sightings.add(BackupEvent.MOVE_BACK_COMPLETED);
        } else {
            checkOneRevision(dataAt(target, engine.committedIndex()), begun);
            sightings.add(BackupEvent.MOVE_COMPLETED);
        }
        formerHome = home;
        home = target;
        application.restartAt(home);
    }

    /** Sometimes runs a cancellation, and returns whether it succeeded. */
    private boolean cancels(OperatorProcess.Command cancellation) {
        if (random.chance(0.6)) {
            return false;
        }
        runUntil(() -> operators.stream().noneMatch(OperatorProcess::hasOpenSession));
        return succeeds("cancellation", cancellation);
    }

    private boolean succeeds(String name, OperatorProcess.Command command) {
        engine.trace("*", "the operator begins a " + name + " in " + home);
        OperatorProcess operator = new OperatorProcess(engine, ++numbers, this::step, directory);
        operators.add(operator);
        Optional<BackupEvent> failure = operator.run(home, command);
        if (failure.isPresent()) {
            sightings.add(failure.get());
            pause();
        } else if (!engine.areFaultsOver()) {
            sightings.add(BackupEvent.COMMAND_COMPLETED_DURING_FAULTS);
        }
        return failure.isEmpty();
    }

    private BackupOptions.Builder options() {
        return BackupOptions.builder()
                .clock(() -> START.plusNanos(engine.now() * 1_000))
                .longestSessionTimeout(MovingApplication.LONGEST_SESSION_TIMEOUT)
                .saveDirectory(directory)
                .replace(true)
                .confirmation(loss -> true)
                .allow(Doubt.values());
    }

    private Key newPlace() {
        return Key.of("/place-" + ++numbers);
    }

    // ---- time

    private void awaitGrant() {
        deadline = Math.max(engine.now(), LONGEST_FAULTS_MICROS) + PROGRESS_MICROS;
        long token = application.highestToken();
        runUntil(() -> application.highestToken() > token);
    }

    private void pause() {
        long end = engine.now() + random.between(0, 300_000);
        runUntil(() -> engine.now() >= end);
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            step();
        }
    }

    private void step() {
        if (engine.now() > deadline) {
            List<String> last = operators.stream()
                    .skip(Math.max(0, operators.size() - 3))
                    .map(OperatorProcess::describe)
                    .toList();
            engine.violated("Progress", last + ": " + engine.describe());
        }
        engine.step(Long.MAX_VALUE);
        application.replaceTheDead();
    }

    // ---- data

    /** Checks that a copy equals the committed state at one index since the command began. */
    private void checkOneRevision(Map<String, String> copy, long begun) {
        for (long index = engine.committedIndex(); index >= begun; index--) {
            if (dataAt(home, index).equals(copy)) {
                return;
            }
        }
        engine.violated("OneRevision", home + " had at no index since " + begun + " the entries " + copy);
    }

    private Bytes generation() {
        return Optional.ofNullable(engine.committed(MovingApplication.absolute(home, Generation.KEY)))
                .flatMap(Entry::optionalValue)
                .orElse(Generation.FIRST.format());
    }

    private Map<String, String> dataAt(Key place, long index) {
        return valuesOf(engine.committedBelow(MovingApplication.absolute(place, MovingApplication.DATA), index)
                .values());
    }

    /** Reads a backup by restoring it on the model. */
    private Map<String, String> contentOf(Path file) throws IOException, InterruptedException {
        try (ModelFixture model = new ModelFixture(seed, Duration.ZERO)) {
            Quorate client = Quorate.builder()
                    .callbackExecutor(model.time().newEventLoop("reader"))
                    .openLazily(model.backend());
            Backups.of(client.admin())
                    .restore(copyOf(file), options().clientsStopped(true).build());
            model.await(client.closeAsync());
            Session session = model.await(model.backend()
                    .open(model.options("reader").toBuilder()
                            .namespace(Key.ROOT)
                            .build()));
            return valuesOf(
                    model.await(session.snapshot(MovingApplication.DATA)).entries());
        }
    }

    private static Map<String, String> valuesOf(Collection<Entry> entries) {
        Map<String, String> values = new TreeMap<>();
        for (Entry entry : entries) {
            entry.optionalValue()
                    .filter(value -> value.size() > 0)
                    .ifPresent(value -> values.put(entry.key().name(), value.utf8()));
        }
        return values;
    }

    /** Returns a copy that has no note of an earlier restore beside it. */
    private Path copyOf(Path file) throws IOException {
        return Files.copy(
                file,
                Files.createDirectory(directory.resolve("copy-" + ++numbers)).resolve("backup"));
    }

    private void deleteFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
