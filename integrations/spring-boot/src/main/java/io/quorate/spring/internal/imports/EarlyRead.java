package io.quorate.spring.internal.imports;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.InvalidConfigException;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spring.internal.client.BackendChoice;
import io.quorate.spring.internal.client.MemberSettings;
import io.quorate.spring.internal.client.PostgresConfiguration;
import io.quorate.spring.internal.client.QuorateProperties;
import io.quorate.spring.internal.client.QuorateProperties.Start;
import io.quorate.spring.internal.client.StartException;
import io.quorate.spring.internal.imports.ImportCodec.Imported;
import io.quorate.spring.internal.trial.LogLevels;
import io.quorate.spring.internal.trial.Lookups;
import io.quorate.spring.internal.trial.PropertyUse;
import io.quorate.spring.internal.trial.RecordingSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/**
 * Reads a {@code quorate:} import before any bean exists, so that conditions see its values. It runs once, on the
 * starting thread, with a client that it closes at once. It needs {@code quorate.uri}, or a PostgreSQL in
 * {@code spring.datasource.url}. The properties that it needs to connect are <i>fixed</i>: no import can set them. So
 * are those that Spring has read before, to find its files or in an environment post-processor.
 *
 * <p>If it gets no values, the startup continues: {@link ConfigImports} reads them with the client bean, and fails if
 * Spring has used one of their keys by then. Only {@link ForeignPlaceholders} fail the startup here.
 */
final class EarlyRead {

    private static final List<String> FIXED =
            List.of("spring.config", "spring.profiles", "quorate.member", "quorate.postgres");

    private final ImportMarker marker;
    private final ConfigurableEnvironment environment;
    private final ForeignPlaceholders foreignPlaceholders = new ForeignPlaceholders();

    /** The names that Spring has read before the import, and those that the connection needs. */
    private final Set<ConfigurationPropertyName> fixed = new HashSet<>();

    private Optional<QuorateProperties> properties = Optional.empty();

    /** Empty unless the data source is the backend. */
    private Optional<EarlyDatabase> database = Optional.empty();

    /** The backend and namespace that this read has tried; empty if it has tried none. */
    private String address = "";

    private String advice = "Quorate can load an import earlier only if a SpringApplication starts the context, and"
            + " quorate.uri or spring.datasource.url names the backend that the application uses.";
    private Optional<ConfigSnapshot<Imported>> snapshot = Optional.empty();
    private boolean isNewest;
    private boolean hasFailed;

    /** Reads the settings of the connection, but does not connect. */
    EarlyRead(ImportMarker marker, ConfigurableEnvironment environment) {
        this.marker = marker;
        this.environment = environment;
        Set<String> beforeImport = Set.copyOf(marker.lookups());
        ConfigurableEnvironment withoutImports =
                RecordingSource.copy(environment, marker.location().toString(), Map.of());
        // Each name that the binder looks up below becomes fixed, together with all names under it.
        Set<String> names = new HashSet<>(FIXED);
        ConfigurableEnvironment recorded = RecordingSource.copy(withoutImports, UnaryOperator.identity());
        recorded.getPropertySources().addFirst(new RecordingSource("connection", Map.of(), names::add));
        Binder binder = Binder.get(recorded);
        try {
            QuorateProperties bound = binder.bindOrCreate("quorate", QuorateProperties.class);
            if (bound.enabled() && MemberSettings.anyName(withoutImports).isEmpty()) {
                properties = Optional.of(bound);
            }
            if (properties.isPresent()
                    && !StringUtils.hasText(bound.uri())
                    && EarlyDatabase.of(Binder.get(withoutImports), bound.operationTimeout())
                            .isPresent()) {
                // Only now do the names count as fixed. An import may set a database that is not the backend.
                database = EarlyDatabase.of(binder, bound.operationTimeout());
                names.add("spring.datasource");
            }
        } catch (RuntimeException e) {
            // The client bean reports a bad setting, unless the application has a converter for it.
            properties = Optional.empty();
        }
        // The bare prefix "quorate" would fix all of Quorate's properties.
        Stream.concat(names.stream(), beforeImport.stream())
                .filter(name -> !name.equals("quorate"))
                .forEach(name -> fixed.add(RecordingSource.canonical(name)));
    }

    /** Returns whether no import can set a property, because loading the import depends on it. */
    boolean isFixed(ConfigurationPropertyName property) {
        return fixed.stream()
                .anyMatch(name -> name.equals(property) || (!name.isEmpty() && name.isAncestorOf(property)));
    }

    /** Returns whether a client uses the backend and the namespace that this read has tried. */
    boolean hasBackendOf(Quorate quorate) {
        return address.equals(quorate.context().backendAddress());
    }

    /** Returns the revision that was read, unless a newer one was refused. */
    Optional<ConfigSnapshot<Imported>> newest() {
        return snapshot.filter(any -> isNewest);
    }

    /** Returns whether this read has failed to get the values, or has refused to connect. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Returns a sentence that says why the values were missing, or came from another backend. */
    String advice() {
        return advice;
    }

    /** Returns the values; none if it cannot read them. */
    Map<String, String> run() {
        requireNoOpenPlaceholder();
        // An AOT build needs no backend.
        if (properties.isPresent() && !SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
            try {
                connect(properties.get());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartException("The import " + marker.location() + " was interrupted.", "Start again.", e);
            } catch (IOException | SQLException | RuntimeException e) {
                // Only Quorate's own messages are free of passwords.
                advice = "The first attempt to load the import failed with "
                        + (e instanceof QuorateException
                                ? e
                                : NestedExceptionUtils.getMostSpecificCause(e)
                                        .getClass()
                                        .getName())
                        + ".";
                hasFailed = true;
            }
        }
        if (snapshot.isEmpty()) {
            // Without the values, a condition or a bean could fail first, and hide the cause.
            foreignPlaceholders.failStartupIfFound();
        }
        return snapshot.map(read -> read.value().properties()).orElseGet(Map::of);
    }

    /** The client bean would fail on such a setting, but could not say why. */
    private void requireNoOpenPlaceholder() {
        String connection = properties
                .map(client -> client.uri()
                        + client.namespace()
                        + database.map(jdbc -> jdbc.url() + jdbc.driverProperties())
                                .orElse(""))
                .orElse("");
        for (String name : Lookups.placeholdersIn(connection)) {
            if (marker.location().allows(RecordingSource.canonical(name))) {
                throw new StartException(
                        "Quorate needs " + name + " to connect, so the import " + marker.location() + " cannot set it.",
                        "Set it in the file that declares the import, or with an environment variable.",
                        null);
            }
        }
    }

    private void connect(QuorateProperties client) throws InterruptedException, IOException, SQLException {
        String uri = client.uri();
        if (uri != null && Backends.startsMember(uri)) {
            // The client bean refuses this URI, so no member may start here.
            return;
        }
        // A private backend lives in memory, so a new one would have nothing to read.
        boolean hasUri = StringUtils.hasText(uri) && !BackendChoice.PRIVATE.equals(uri);
        if (!hasUri && database.isEmpty()) {
            return;
        }
        // This binder records nothing, so an import may still set a placeholder in another setting of the pool.
        Optional<String> unapplied = database.flatMap(
                jdbc -> jdbc.unappliedSetting(Binder.get(RecordingSource.copy(environment, UnaryOperator.identity()))));
        if (unapplied.isPresent()) {
            advice = "Quorate has not connected earlier, because " + unapplied.get() + " protects or redirects the"
                    + " connection, and only the pool can apply it. Set quorate.uri, with the same server and TLS"
                    + " settings.";
            hasFailed = true;
            return;
        }
        Quorate.Builder builder = Quorate.builder().operationTimeout(client.operationTimeout());
        Optional.ofNullable(client.sessionTimeout()).ifPresent(builder::sessionTimeout);
        Optional.ofNullable(client.namespace()).map(Key::of).ifPresent(builder::namespace);
        try (Backend backend = hasUri
                        ? Backends.create(String.valueOf(uri))
                        : PostgresConfiguration.WithoutBeans.backend(
                                database.orElseThrow().url(),
                                database.orElseThrow().driverProperties(),
                                client);
                Quorate quorate = open(builder, backend, client.start())) {
            address = quorate.context().backendAddress();
            read(quorate, client);
        }
    }

    private Quorate open(Quorate.Builder builder, Backend backend, Start start) throws InterruptedException {
        try {
            return start == Start.LAZILY ? builder.openLazily(backend) : builder.open(backend);
        } catch (QuorateException e) {
            // At the very first start, only the client bean creates the schema.
            try (Quorate unconnected = builder.openLazily(backend)) {
                address = unconnected.context().backendAddress();
            }
            throw e;
        }
    }

    private void read(Quorate quorate, QuorateProperties client) throws InterruptedException, IOException {
        ConfigCodec<Imported> codec = new ConfigCodec<>() {
            @Override
            public Imported decode(ConfigEntries entries) {
                return ImportCodec.withoutMessages(() -> checked(entries));
            }

            @Override
            public Imported decode(ConfigEntries entries, KeyReport keys) {
                return ImportCodec.withoutMessages(() -> foreignPlaceholders.read(() -> checked(entries), keys));
            }
        };
        ConfigWatcher.Builder<Imported> builder =
                ConfigWatcher.builder(marker.location().name(), codec).publishStatus(false);
        // A watcher writes its file, but only a revision that the beans accept is good. So this one gets a copy.
        Optional<Path> file = marker.location().lastGoodFile().filter(Files::exists);
        Optional<Path> copy = file.map(path -> path.resolveSibling(path.getFileName() + ".start"));
        try {
            if (copy.isPresent()) {
                Files.copy(
                        file.orElseThrow(),
                        copy.get(),
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.COPY_ATTRIBUTES);
                builder.lastGoodFile(copy.get());
            }
            try (ConfigWatcher<Imported> watcher = builder.start(quorate)) {
                snapshot = Optional.of(watcher.await(client.operationTimeout()));
                isNewest = watcher.rejection().isEmpty();
            }
        } finally {
            if (copy.isPresent()) {
                Files.deleteIfExists(copy.get());
            }
        }
    }

    private Imported checked(ConfigEntries entries) {
        Imported values = new ImportRules(marker, environment, this::isFixed, UnaryOperator.identity())
                .read(entries)
                .imported();
        // Spring Boot would fail on a bad level before the beans can choose an older revision.
        List<String> problems = new LogLevels()
                .tryWith(
                        RecordingSource.copy(environment, marker.location().toString(), values.properties()),
                        new PropertyUse.Findings());
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return values;
    }
}
