package io.quorate.spring.internal.imports;

import io.quorate.config.InvalidConfigException;
import io.quorate.internal.SyntaxMistakes;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Reads a document in YAML or JSON as Spring Boot reads a file. Spring Boot sets no limits, so this class first
 * measures the document as it would be with all aliases expanded.
 */
final class ImportDocument {

    private static final int MAX_NODES = 4 * ImportValues.MAX_KEYS;
    private static final int MAX_SECTIONS = 50;

    private int nodes;
    private long characters;

    private ImportDocument() {}

    /**
     * Returns the values of each section by their keys.
     *
     * @throws InvalidConfigException if the document is malformed or too large
     */
    static List<Map<String, String>> sections(String document) {
        try {
            new ImportDocument().measure(document);
            return load(document);
        } catch (InvalidConfigException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The parser's message repeats a line, which may contain a secret.
            throw new InvalidConfigException(
                    "the document is not valid YAML or JSON" + SyntaxMistakes.ofYaml(document));
        }
    }

    private void measure(String document) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(MAX_NODES);
        // Count the parser's events first, which needs no memory, and only then build nodes. A node has at most two.
        int events = 0;
        for (Event event : new Yaml(options).parse(new StringReader(document))) {
            require(event.is(Event.ID.StreamEnd) || ++events <= 2 * MAX_NODES, "has too many keys");
        }
        int sections = 0;
        for (Node section : new Yaml(options).composeAll(new StringReader(document))) {
            require(++sections <= MAX_SECTIONS, "has more than " + MAX_SECTIONS + " sections");
            measure(section, 0, 0);
        }
    }

    private void measure(Node node, int depth, int keyLength) {
        int length = node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
        characters += keyLength + length;
        require(depth <= ImportValues.MAX_DEPTH, "is nested more than " + ImportValues.MAX_DEPTH + " levels deep");
        require(
                ++nodes <= MAX_NODES && length <= ImportValues.MAX_VALUE && characters <= ImportValues.MAX_TOTAL,
                "is too large once its keys and aliases are expanded");
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(element -> measure(element, depth + 1, keyLength));
        } else if (node instanceof MappingNode map) {
            for (NodeTuple entry : map.getValue()) {
                require(entry.getKeyNode() instanceof ScalarNode, "has a list or a map as a key");
                String key = ((ScalarNode) entry.getKeyNode()).getValue();
                measure(entry.getValueNode(), depth + 1, keyLength + key.length());
            }
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new InvalidConfigException("the document " + otherwise);
        }
    }

    private static List<Map<String, String>> load(String document) throws IOException {
        List<Map<String, String>> sections = new ArrayList<>();
        ByteArrayResource file = new ByteArrayResource(document.getBytes(StandardCharsets.UTF_8));
        for (PropertySource<?> section : new YamlPropertySourceLoader().load("document", file)) {
            Map<String, String> values = new LinkedHashMap<>();
            for (String key : ((EnumerablePropertySource<?>) section).getPropertyNames()) {
                values.put(key, String.valueOf(section.getProperty(key)));
            }
            sections.add(values);
        }
        return sections;
    }
}
