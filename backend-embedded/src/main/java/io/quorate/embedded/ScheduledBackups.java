package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupProvider;
import io.quorate.spi.BackupProvider.Content;
import io.quorate.spi.kit.IsolatedThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the backups of a member on a thread of its own, as any client could. The names of the files have their times,
 * so a restart neither skips a backup nor adds one.
 *
 * <p>After each backup it deletes the oldest ones, with two exceptions. It keeps the newest backup with data while new
 * ones are empty. If the revision has gone back, the cluster has lost data, and it renames all older backups so that
 * they stay for good. Only its own thread may call {@link #runIfDue}; the rest is thread-safe.
 */
final class ScheduledBackups {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String SUFFIX = ".backup";
    private static final String BEFORE_LOSS = "before-loss-";
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final BackupProvider provider;
    private final BackupSchedule schedule;
    private final int member;
    private final String prefix;
    private final InstantSource clock;
    private final Supplier<Backend> clients;
    private final BooleanSupplier isServing;
    private final CountDownLatch stopped = new CountDownLatch(1);

    private volatile Optional<Instant> newest = Optional.empty();
    private volatile Optional<String> alert = Optional.empty();
    private volatile @Nullable Thread thread;
    private Optional<Instant> failedAt = Optional.empty();

    ScheduledBackups(
            MemberOptions config,
            BackupSchedule schedule,
            InstantSource clock,
            Supplier<Backend> clients,
            BooleanSupplier isServing) {
        this.provider = findProvider(config.id());
        this.schedule = schedule;
        this.member = config.id();
        this.prefix = config.cluster() + "-" + config.id() + "-";
        this.clock = clock;
        this.clients = clients;
        this.isServing = isServing;
    }

    private static BackupProvider findProvider(int member) {
        return ServiceLoader.load(BackupProvider.class, ScheduledBackups.class.getClassLoader())
                .findFirst()
                .or(() -> ServiceLoader.load(BackupProvider.class).findFirst())
                .orElseThrow(() -> new IllegalArgumentException("member " + member + " has the setting"
                        + " backup.directory, which needs io.quorate:quorate-backup; add that dependency, or remove"
                        + " the setting. A fat jar must keep META-INF/services/" + BackupProvider.class.getName()));
    }

    /**
     * Checks the directory, and starts the thread.
     *
     * @param isEmpty whether the member has no data. Its first backup is then due at once, and reveals a loss before
     *     the revisions can catch up
     */
    void start(boolean isEmpty) {
        try {
            Files.createDirectories(schedule.directory());
            Files.delete(Files.createTempFile(schedule.directory(), ".quorate-", ".tmp"));
            newest = isEmpty ? Optional.empty() : files().keySet().stream().max(Comparator.naturalOrder());
        } catch (IOException e) {
            throw new BackendUnavailableException(
                    "member " + member + " cannot write backups to " + schedule.directory() + ": " + e
                            + "; give its user the permission, or configure another directory",
                    e);
        }
        Thread started = new IsolatedThread(this::run, "quorate-member-" + member + "-backups");
        started.start();
        thread = started;
    }

    private void run() {
        try {
            while (!stopped.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                runIfDue();
            }
        } catch (InterruptedException e) {
            log.debug("member {} has stopped during a backup", member, e);
        }
    }

    void runIfDue() throws InterruptedException {
        Instant now = clock.instant();
        Duration retryDelay = Collections.min(List.of(RETRY_DELAY, schedule.interval()));
        if (isWithin(newest, schedule.interval(), now)
                || isWithin(failedAt, retryDelay, now)
                || !isServing.getAsBoolean()) {
            return;
        }
        try {
            write(now);
            alert = Optional.empty();
        } catch (IOException | RuntimeException e) {
            failedAt = Optional.of(now);
            String what = "member " + member + " could not write a backup to " + schedule.directory() + ": " + e;
            if (alert.isEmpty() && stopped.getCount() > 0) {
                log.warn("{}", what);
            }
            alert = Optional.of(what);
        }
    }

    /** Returns whether {@code since} is less than {@code time} ago. A future time means that the clock was set back. */
    private static boolean isWithin(Optional<Instant> since, Duration time, Instant now) {
        return since.filter(then -> !now.isBefore(then) && now.isBefore(then.plus(time)))
                .isPresent();
    }

    private void write(Instant now) throws IOException, InterruptedException {
        deleteUnfinished();
        Path file = schedule.directory().resolve(prefix + TIME.format(now) + SUFFIX);
        Content written;
        try (Backend backend = clients.get()) {
            written = provider.write(backend, "backup of member " + member, file, clock, this::warnOfOutdatedPart);
        }
        newest = Optional.of(now);
        log.info("member {} wrote a backup of {} entries to {}", member, written.entries(), file);
        List<Path> older = new ArrayList<>(files().descendingMap().values());
        older.remove(file);
        if (!older.isEmpty() && !isReplacedBy(written, older.get(0))) {
            keepForEver(older);
            return;
        }
        if (!written.hasData()) {
            newestWithData(older).ifPresent(older::remove);
        }
        // The new backup counts as one of those to keep.
        for (Path old : older.subList(Math.min(older.size(), schedule.keep() - 1), older.size())) {
            Files.deleteIfExists(old);
        }
    }

    private void warnOfOutdatedPart(String finding) {
        log.warn("member {} writes a backup that is outdated in part: {}", member, finding);
    }

    /** Empty backups must not displace the last one with data. */
    private Optional<Path> newestWithData(List<Path> newestFirst) throws IOException, InterruptedException {
        for (Path file : newestFirst) {
            if (provider.read(file).filter(Content::hasData).isPresent()) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private void keepForEver(List<Path> files) throws IOException {
        for (Path file : files) {
            Files.move(file, file.resolveSibling(BEFORE_LOSS + file.getFileName()));
        }
        log.warn(
                "member {} has backups of data that the cluster has lost: see the files {}* in {}",
                member,
                BEFORE_LOSS,
                schedule.directory());
    }

    /** Returns whether the new backup supersedes an old one. A smaller revision means that data was lost. */
    private boolean isReplacedBy(Content written, Path old) throws IOException, InterruptedException {
        return provider.read(old)
                .map(content -> content.revision() <= written.revision())
                .orElse(true);
    }

    /** Deletes the file that a crash of this member has left. */
    private void deleteUnfinished() throws IOException {
        Pattern unfinished =
                Pattern.compile(Pattern.quote("." + prefix) + "[0-9]{8}T[0-9]{6}Z\\.backup\\.[0-9]+\\.tmp");
        for (Path file : list()) {
            if (unfinished.matcher(file.getFileName().toString()).matches()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private NavigableMap<Instant, Path> files() throws IOException {
        NavigableMap<Instant, Path> files = new TreeMap<>();
        for (Path file : list()) {
            timeOf(file.getFileName().toString()).ifPresent(time -> files.put(time, file));
        }
        return files;
    }

    private List<Path> list() throws IOException {
        try (Stream<Path> files = Files.list(schedule.directory())) {
            return files.toList();
        }
    }

    private Optional<Instant> timeOf(String name) {
        if (!name.startsWith(prefix) || !name.endsWith(SUFFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    TIME.parse(name.substring(prefix.length(), name.length() - SUFFIX.length()), Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Returns the age of the newest backup; empty if there is none. */
    Optional<Duration> age() {
        return newest.map(time -> Duration.between(time, clock.instant()))
                .map(age -> age.isNegative() ? Duration.ZERO : age);
    }

    /** Returns why the last attempt failed. */
    Optional<String> alert() {
        return alert;
    }

    /** Interrupts a backup in progress, and waits for the thread. An interrupt ends the wait, and is kept. */
    void stop(Duration timeout) {
        stopped.countDown();
        Thread running = thread;
        if (running != null) {
            running.interrupt();
            try {
                running.join(timeout.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
