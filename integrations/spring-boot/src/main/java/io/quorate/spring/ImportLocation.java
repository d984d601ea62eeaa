package io.quorate.spring;

import io.quorate.InvalidKeyException;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.InvalidConfigException;
import io.quorate.recipe.RecipeKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** One element of {@code spring.config.import}, such as {@code quorate:prices?prefix=shop}. */
final class ImportLocation extends ConfigDataResource {

    static final String SCHEME = "quorate:";

    private static final String PREFIX = "prefix";
    private static final String LAST_GOOD_FILE = "last-good-file";

    /** A slash outside of brackets. Inside, it belongs to the key of a map. */
    private static final Pattern SEPARATOR = Pattern.compile("/(?![^\\[\\]]*+])");

    private final ConfigDataLocation location;
    private final String name;
    private final Map<String, String> options = new TreeMap<>();

    ImportLocation(ConfigDataLocation location) {
        this.location = location;
        String[] parts = location.getNonPrefixedValue(SCHEME).split("[?&]", -1);
        this.name = parts[0];
        try {
            RecipeKeys.of(ConfigPublisher.ROOT, name);
        } catch (InvalidKeyException e) {
            throw invalid("has no valid name: " + e.getMessage());
        }
        for (String option : List.of(parts).subList(1, parts.length)) {
            String[] pair = option.split("=", 2);
            if (pair.length < 2
                    || pair[1].isBlank()
                    || !Set.of(PREFIX, LAST_GOOD_FILE).contains(pair[0])
                    || options.put(pair[0], pair[1]) != null) {
                throw invalid("cannot have the option '" + option + "'");
            }
        }
        if (lastGoodFile()
                .map(file -> file.toAbsolutePath().getParent())
                .filter(Files::notExists)
                .isPresent()) {
            throw invalid("names a file in a directory that does not exist");
        }
    }

    private StartException invalid(String problem) {
        return new StartException(
                "The import " + location + " " + problem + ".",
                "Write it as quorate:prices, or as quorate:prices?prefix=shop&last-good-file=/data/prices.",
                null);
    }

    String name() {
        return name;
    }

    boolean isRequired() {
        return !location.isOptional();
    }

    Optional<Path> lastGoodFile() {
        return Optional.ofNullable(options.get(LAST_GOOD_FILE)).map(Path::of);
    }

    /** Returns the name of the property that a key sets. */
    String propertyOf(String key) {
        String prefix = options.getOrDefault(PREFIX, "");
        return prefix
                + (prefix.isEmpty() || prefix.endsWith(".") ? "" : ".")
                + SEPARATOR.matcher(key).replaceAll(".");
    }

    /**
     * Returns the values by their keys. A document in YAML or JSON adds its keys, and single keys take precedence.
     *
     * @throws InvalidConfigException if the document is malformed
     */
    Map<String, String> values(ConfigEntries entries) {
        Map<String, String> values = new LinkedHashMap<>();
        entries.text(ConfigEntries.DOCUMENT).ifPresent(document -> addDocument(document, values));
        Set<ConfigurationPropertyName> single =
                entries.keys().stream().map(this::nameOf).collect(Collectors.toSet());
        values.keySet().removeIf(key -> single.contains(nameOf(key)));
        entries.keys().stream()
                .filter(key -> !key.equals(ConfigEntries.DOCUMENT))
                .forEach(key -> values.put(key, entries.text(key).orElseThrow()));
        return values;
    }

    ConfigurationPropertyName nameOf(String key) {
        return RecordingSource.canonical(propertyOf(key));
    }

    private static void addDocument(String document, Map<String, String> values) {
        List<PropertySource<?>> parts;
        try {
            parts = new YamlPropertySourceLoader()
                    .load("document", new ByteArrayResource(document.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException | RuntimeException e) {
            // The parser's message repeats a line, which may contain a secret.
            throw new InvalidConfigException("the document is not valid YAML or JSON, or SnakeYAML is missing");
        }
        if (parts.size() > 1) {
            throw new InvalidConfigException("the document has several parts; publish a configuration for each");
        }
        for (PropertySource<?> part : parts) {
            for (String key : ((EnumerablePropertySource<?>) part).getPropertyNames()) {
                values.put(key, String.valueOf(part.getProperty(key)));
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportLocation that && location.equals(that.location);
    }

    @Override
    public int hashCode() {
        return location.hashCode();
    }

    @Override
    public String toString() {
        return location.getValue();
    }
}
