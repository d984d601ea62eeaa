package io.quorate.spring.internal.imports;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.spring.internal.imports.ImportRules.Candidate;
import io.quorate.spring.internal.trial.ImportTrial;
import io.quorate.spring.internal.trial.Lookups;
import io.quorate.spring.internal.trial.PropertyUse;
import io.quorate.spring.internal.trial.PropertyUses;
import io.quorate.spring.internal.trial.RecordingSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Decodes a revision of a {@code quorate:} import into Spring properties, and refuses it if the application could not
 * use them. The import's watcher calls it for each revision, and for each change that a publisher asks it to check.
 * Every value reaches the beans through this class, also one that a publisher has forced past the check, and one from
 * the file with the last good revision.
 *
 * <p>It applies the {@link ImportRules}, and then runs a <i>trial</i>: each {@code @Value} and
 * {@code @ConfigurationProperties} reads the new values in a copy of the environment. A key is known if the trial reads
 * it, or if the application has looked it up in its environment.
 */
final class ImportCodec implements ConfigCodec<ImportCodec.Imported> {

    /**
     * The properties of one revision.
     *
     * @param keys the key that sets each property
     * @param tooLate the properties that the revision cannot set, because Spring reads them before the import
     */
    record Imported(Map<String, String> properties, Map<String, String> keys, Map<String, String> tooLate) {

        static final Imported NOTHING = new Imported(Map.of(), Map.of(), Map.of());

        /** Returns some properties together with all that their placeholders name. */
        Set<String> withParts(Set<String> some) {
            Set<String> all = new HashSet<>(some);
            Lookups named = new Lookups();
            for (List<String> added = List.copyOf(some); !added.isEmpty(); ) {
                added.forEach(part -> Lookups.placeholdersIn(properties.getOrDefault(part, ""))
                        .forEach(named::add));
                added = properties.keySet().stream()
                        .filter(named::find)
                        .filter(all::add)
                        .toList();
            }
            return all;
        }
    }

    private final ImportLocation location;
    private final ConfigurableEnvironment environment;
    private final PropertyUses uses;
    private final ImportRules rules;

    /** The application's lookups in its environment: at startup, later, and to create a bean in the refresh scope. */
    private final Lookups atStartup = new Lookups();

    private final Lookups afterStartup = new Lookups();
    private final Map<String, Lookups> byRefreshedBean = new ConcurrentHashMap<>();

    /** The values with which Spring has created the beans; null while they load. */
    private volatile @Nullable Imported initial;

    /**
     * The places, such as {@code @Value} fields, that fail the check although the application has started, so the check
     * is wrong about them.
     */
    private volatile Set<PropertyUse> unreliable = Set.of();

    ImportCodec(ImportRules rules, PropertyUses uses) {
        this.location = rules.marker().location();
        this.environment = rules.environment();
        this.uses = uses;
        this.rules = rules;
        rules.marker().lookups().forEach(atStartup::add);
    }

    static Set<String> differences(Map<String, ?> before, Map<String, ?> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .collect(Collectors.toSet());
    }

    ImportLocation location() {
        return location;
    }

    /** Notes that Spring creates the beans with these values. */
    void onLoaded(Imported values) {
        initial = values;
    }

    /** Notes that the application has started with these values. */
    void onStarted(Imported values) {
        unreliable = trial(values).failed();
    }

    /** Returns an empty source that sees the application's lookups. A tool that lists all properties finds no name. */
    RecordingSource recorder() {
        return new RecordingSource(RecordingSource.LOOKUPS + location, Map.of(), name -> {
            Set<String> refreshed = uses.refreshedBeansInCreation();
            refreshed.forEach(bean ->
                    byRefreshedBean.computeIfAbsent(bean, any -> new Lookups()).add(name));
            if (refreshed.isEmpty()) {
                (uses.hasStarted() ? afterStartup : atStartup).add(name);
            }
        });
    }

    /** Applies the rules of an import, but does not try the properties. */
    Imported untried(ConfigEntries entries) {
        return withoutMessages(() -> rules.read(entries).imported());
    }

    @Override
    public Imported decode(ConfigEntries entries) {
        Imported imported = untried(entries);
        return accepted(imported, withoutMessages(() -> trial(imported)));
    }

    @Override
    public Imported decode(ConfigEntries entries, KeyReport keys) {
        return withoutMessages(() -> {
            Candidate candidate = rules.read(entries);
            ImportTrial trial = trial(candidate.imported());
            report(entries, candidate, trial, keys);
            restartKeys(candidate.imported(), trial).forEach(keys::needsRestart);
            reportBindings(candidate.imported(), trial, keys);
            return accepted(candidate.imported(), trial);
        });
    }

    /**
     * Reports which keys take effect, which are unknown, and which are secret or plain, so that tools may show them. A
     * property is <i>read</i> if the trial has taken its value from this import. It is <i>wanted</i> if any code has
     * asked for it, even if another source has answered.
     */
    private void report(ConfigEntries entries, Candidate candidate, ImportTrial trial, KeyReport report) {
        Map<String, String> keys = candidate.imported().keys();
        Imported values = candidate.imported();
        Set<String> read = trial.readBy(any -> true);
        Set<String> secret =
                values.withParts(keys.keySet().stream().filter(trial::isSecret).collect(Collectors.toSet()));
        Set<String> wanted = values.withParts(keys.keySet().stream()
                .filter(property -> trial.isWanted(property) || atStartup.find(property) || isReadAgain(property))
                .collect(Collectors.toSet()));
        // A read or a lookup reaches the import only if no source of higher precedence has the property.
        report.inEffect(values
                .withParts(keys.keySet().stream()
                        .filter(property ->
                                read.contains(property) || atStartup.find(property) || isReadAgain(property))
                        .collect(Collectors.toSet()))
                .stream()
                .filter(keys::containsKey)
                .collect(Collectors.toMap(keys::get, candidate.imported().properties()::get)));
        candidate.ignored().forEach(report::unknown);
        keys.forEach((property, key) -> {
            if (secret.contains(property)) {
                report.secret(entries.keys().contains(key) ? key : ConfigEntries.DOCUMENT);
            } else if (read.contains(property)) {
                report.plain(key);
            } else if (!wanted.contains(property)) {
                String as = property.equals(key) ? "" : " as " + property;
                report.unknown(key, "unknown key; no @Value and no @ConfigurationProperties uses it" + as);
            }
        });
        if (candidate.isWhole() && read.containsAll(keys.keySet())) {
            report.plain(ConfigEntries.DOCUMENT);
        }
    }

    /** Reports the keys that reach a library, and the beans that get the values that differ from the initial ones. */
    private void reportBindings(Imported values, ImportTrial trial, KeyReport report) {
        values.keys().forEach((property, key) -> {
            if (trial.isUnchecked(property)) {
                report.unchecked(key);
            }
        });
        Imported first = initial;
        if (first != null) {
            beansThatRead(differences(first.properties(), values.properties()), first, trial).stream()
                    .map(bean ->
                            ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean)
                    .forEach(report::rebinds);
        }
    }

    /** Returns the keys whose values differ from the initial ones, and that have a reader that keeps its value. */
    Set<String> restartKeys(Imported values, ImportTrial trial) {
        Imported first = initial;
        Set<String> changed = first == null ? Set.of() : differences(first.properties(), values.properties());
        if (first == null || changed.isEmpty()) {
            return Set.of();
        }
        Set<String> keys = new HashSet<>();
        addKeptKeys(changed, values, trial, keys);
        // The revision has removed a property. Only a trial of the initial values finds its readers.
        if (!trial.has(changed)) {
            addKeptKeys(changed, first, trial(first), keys);
        }
        return keys;
    }

    /** Adds the changed keys whose old value some reader keeps until a restart. */
    private void addKeptKeys(Set<String> changed, Imported values, ImportTrial trial, Set<String> keys) {
        Set<String> kept = trial.readBy(reader -> !reader.followsChanges());
        values.keys().forEach((property, key) -> {
            // Code that has asked the environment only at startup has probably kept the answer.
            if (changed.contains(property)
                    && (kept.contains(property)
                            || trial.isInLibrary(property)
                            || rules.marker().wasUsed(RecordingSource.canonical(property))
                            || (!trial.isWanted(property) && atStartup.find(property) && !isReadAgain(property)))) {
                keys.add(key);
            }
        });
    }

    private boolean isReadAgain(String property) {
        return afterStartup.find(property)
                || byRefreshedBean.values().stream().anyMatch(lookups -> lookups.find(property));
    }

    /** Returns the beans that a refresh must update because they use changed properties, or have used them. */
    Set<String> beansThatRead(Set<String> changed, Imported before, ImportTrial after) {
        Set<String> beans = new HashSet<>(after.beansThatRead(changed));
        if (!after.has(changed)) {
            beans.addAll(trial(before).beansThatRead(changed));
        }
        byRefreshedBean.forEach((bean, lookups) -> {
            if (changed.stream().anyMatch(lookups::find)) {
                beans.add(bean);
            }
        });
        return beans;
    }

    ImportTrial trial(Imported values) {
        return new ImportTrial(location.toString(), values.properties(), environment, uses.all(), unreliable);
    }

    private static Imported accepted(Imported values, ImportTrial trial) {
        if (!trial.problems().isEmpty()) {
            throw new InvalidConfigException(trial.problems());
        }
        return values;
    }

    /** The watcher would publish the message of any other exception, and it may contain a secret. */
    static <T> T withoutMessages(Supplier<T> step) {
        try {
            return step.get();
        } catch (InvalidConfigException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            throw new InvalidConfigException(
                    "the check failed with " + e.getClass().getName());
        }
    }
}
