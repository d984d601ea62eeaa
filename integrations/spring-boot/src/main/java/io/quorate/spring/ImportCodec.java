package io.quorate.spring;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Turns an imported configuration into properties, and tries them wherever the application uses properties. A key is
 * known if one of those places reads it, or if the application has looked it up in its environment.
 */
final class ImportCodec implements ConfigCodec<Map<String, String>> {

    private final ImportLocation location;
    private final ConfigurableEnvironment environment;
    private final PropertyUses uses;
    private final Set<ConfigurationPropertyName> readEarly;
    private final Set<String> lookups = ConcurrentHashMap.newKeySet();

    /** The places that fail the check although the application has started, so the check is wrong about them. */
    private volatile Set<PropertyUse> unreliable = Set.of();

    ImportCodec(ImportLoader.Marker marker, ConfigurableEnvironment environment, PropertyUses uses) {
        this.location = marker.location();
        this.environment = environment;
        this.uses = uses;
        this.readEarly = RecordingSource.canonical(marker.lookups());
    }

    ImportLocation location() {
        return location;
    }

    /** Notes that the application has started with these properties. */
    void onStarted(Map<String, String> properties) {
        uses.addActualTypes();
        unreliable = new Trial(properties).failed;
    }

    /** Returns the property source of this import. */
    MapPropertySource source(Map<String, String> properties) {
        return new MapPropertySource(location.toString(), Collections.unmodifiableMap(properties));
    }

    /** Returns an empty source that sees the application's lookups. A tool that lists all properties finds no name. */
    RecordingSource recorder() {
        return new RecordingSource("lookups for " + location, Map.of(), lookups);
    }

    /** Returns the properties, except those that a restart would not apply. It does not try them. */
    Map<String, String> properties(ConfigEntries entries) {
        Map<String, String> properties = new LinkedHashMap<>();
        Map<String, String> spellings = new HashMap<>();
        location.values(entries).forEach((key, value) -> {
            // The keys of a map may differ in case or in dashes only, so other spellings are not compared here.
            String other = spellings.put(location.propertyOf(key), key);
            if (other != null) {
                throw new InvalidConfigException(key + ": occurs twice, also as '" + other + "'; remove one");
            }
            if (!isReadEarly(location.nameOf(key))) {
                properties.put(location.propertyOf(key), value);
            }
        });
        return properties;
    }

    @Override
    public Map<String, String> decode(ConfigEntries entries) {
        return new Trial(properties(entries)).result();
    }

    @Override
    public Map<String, String> decode(ConfigEntries entries, KeyReport keys) {
        Trial trial = new Trial(properties(entries));
        trial.wanted.addAll(lookups);
        boolean areAllPlain = true;
        for (String key : location.values(entries).keySet()) {
            ConfigurationPropertyName name = location.nameOf(key);
            String property = location.propertyOf(key);
            boolean isRead = trial.read.contains(property);
            if (isReadEarly(name)) {
                keys.unknown(key, "Spring reads it before Quorate connects; set it in application.properties");
            } else if (trial.isSecret(name)) {
                keys.secret(entries.keys().contains(key) ? key : ConfigEntries.DOCUMENT);
            } else if (isRead) {
                keys.plain(key);
            } else if (!trial.wanted.find(property)) {
                String as = property.equals(key) ? "" : " as " + property;
                keys.unknown(key, "unknown key; no @Value and no @ConfigurationProperties uses it" + as);
            }
            areAllPlain &= isRead;
        }
        if (areAllPlain) {
            keys.plain(ConfigEntries.DOCUMENT);
        }
        return trial.result();
    }

    private boolean isReadEarly(ConfigurationPropertyName name) {
        return readEarly.contains(name) || uses.isBoundEarly(name);
    }

    /** Tries properties in a copy of the environment. */
    private final class Trial implements PropertyUse.Observer {
        private final RecordingSource candidate;
        private final Map<String, String> properties;
        private final Set<String> problems = new LinkedHashSet<>();
        private final Set<PropertyUse> failed = new HashSet<>();
        private final Set<ConfigurationPropertyName> secrets = new HashSet<>();

        /** The properties whose values were used. */
        private final Set<String> read = new HashSet<>();

        /** The names that were looked up, also those that a source of higher precedence has answered. */
        private final Lookups wanted = new Lookups();

        /** The properties that this import has now, and those of other imports. */
        private final Set<ConfigurationPropertyName> present = new HashSet<>();

        private final Set<ConfigurationPropertyName> ofOthers = new HashSet<>();

        Trial(Map<String, String> properties) {
            this.properties = properties;
            RecordingSource first = new RecordingSource("lookups", Map.of(), new HashSet<>());
            candidate = new RecordingSource(location.toString(), properties, new HashSet<>());
            ConfigurableEnvironment copy = copyWith(first);
            for (PropertyUse use : uses.all()) {
                first.lookups().clear();
                candidate.lookups().clear();
                List<String> found = use.tryWith(copy, this);
                wanted.addAll(first.lookups());
                candidate.lookups().retainAll(properties.keySet());
                record(use, found, RecordingSource.canonical(first.lookups()), candidate.lookups());
            }
            findSecondSpellings();
            findPartsOfSecrets(copy);
        }

        private ConfigurableEnvironment copyWith(RecordingSource first) {
            MutablePropertySources sources = new MutablePropertySources();
            for (PropertySource<?> source : environment.getPropertySources()) {
                if (source.getName().startsWith(ImportLocation.SCHEME)
                        && source instanceof MapPropertySource imported) {
                    boolean isOwn = source.getName().equals(candidate.getName());
                    (isOwn ? present : ofOthers)
                            .addAll(RecordingSource.canonical(
                                    imported.getSource().keySet()));
                }
                if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                    sources.addLast(source.getName().equals(candidate.getName()) ? candidate : source);
                }
            }
            sources.addFirst(first);
            ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
            ConfigurationPropertySources.attach(copy);
            return copy;
        }

        /** Counts problems only if this import causes them, or if another revision of it might rescue the start. */
        private void record(
                PropertyUse use, List<String> found, Set<ConfigurationPropertyName> names, Set<String> used) {

            read.addAll(used);
            if (secrets.remove(ConfigurationPropertyName.EMPTY)) {
                secrets.addAll(names);
            }
            boolean isCause = !used.isEmpty() || !Collections.disjoint(names, present);
            if (isCause
                    || (!unreliable.contains(use) && use.isNeededAtStart() && Collections.disjoint(names, ofOthers))) {
                problems.addAll(found);
            }
            if (!found.isEmpty()) {
                failed.add(use);
            }
        }

        /** Spring uses one of two spellings and says nothing, so a publish of the other would have no effect. */
        private void findSecondSpellings() {
            Set<ConfigurationPropertyName> used = RecordingSource.canonical(read);
            properties.keySet().stream()
                    .filter(property -> !read.contains(property)
                            && wanted.find(property)
                            && used.contains(RecordingSource.canonical(property)))
                    .forEach(property -> problems.add(property + ": occurs twice, in two spellings; remove one"));
        }

        /** A secret may be a placeholder for another key. */
        private void findPartsOfSecrets(ConfigurableEnvironment copy) {
            candidate.lookups().clear();
            for (ConfigurationPropertyName secret : secrets) {
                try {
                    copy.resolvePlaceholders("${" + secret + "}");
                } catch (IllegalArgumentException e) {
                    problems.add(secret + ": the value refers to itself");
                }
            }
            secrets.addAll(RecordingSource.canonical(candidate.lookups()));
        }

        @Override
        public void onSecret(ConfigurationPropertyName name) {
            secrets.add(name);
        }

        @Override
        public boolean hasReadCandidate() {
            return !Collections.disjoint(properties.keySet(), candidate.lookups());
        }

        boolean isSecret(ConfigurationPropertyName name) {
            return secrets.stream().anyMatch(secret -> secret.equals(name) || secret.isAncestorOf(name));
        }

        Map<String, String> result() {
            if (!problems.isEmpty()) {
                throw new InvalidConfigException(List.copyOf(problems));
            }
            return Collections.unmodifiableMap(properties);
        }
    }
}
