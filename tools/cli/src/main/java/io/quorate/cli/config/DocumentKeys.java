package io.quorate.cli.config;

import io.quorate.internal.SyntaxMistakes;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Turns a document into keys such as {@code pool.hosts[0]}. Values keep their spelling. A null has no key, and an empty
 * list has an empty value.
 *
 * <p>It constructs no objects, and bounds the expansion of aliases. It throws {@link IllegalArgumentException} with a
 * message that completes a sentence about the file, and repeats no value.
 */
final class DocumentKeys {

    private static final int MAX_DEPTH = 50;

    /** The greatest number of characters in all paths and values, after aliases are expanded. */
    private static final int MAX_SIZE = 4 << 20;

    /** The spelling of a nested name with a dot or a slash. Only its reader knows whether it is a key or a path. */
    enum DottedNames {
        /** As in Spring: {@code quotas.example.org}. */
        PLAIN,
        /** {@code quotas[example.org]}, which a map takes as one key, and a record as a path. */
        IN_BRACKETS
    }

    private final DottedNames dottedNames;
    private final List<Map<String, String>> sections = new ArrayList<>();
    private Map<String, String> keys = new TreeMap<>();
    private long size;

    private DocumentKeys(DottedNames dottedNames) {
        this.dottedNames = dottedNames;
    }

    /** Returns the keys of each section that has any. */
    static List<Map<String, String>> ofYaml(String text, DottedNames dottedNames) {
        DocumentKeys document = new DocumentKeys(dottedNames);
        LoaderOptions options = new LoaderOptions();
        // The size of the expansion is bounded instead. Even 50 aliases can stand for millions of nodes.
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setNestingDepthLimit(MAX_DEPTH);
        try {
            for (Node section : new Yaml(options).composeAll(new StringReader(text))) {
                document.add("", section, 0);
                document.endSection();
            }
        } catch (YAMLException e) {
            throw new IllegalArgumentException("is not valid YAML"
                    + (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                            ? " in line " + (marked.getProblemMark().getLine() + 1)
                            : e instanceof ReaderException
                                    ? ", because it has a control character"
                                    : ", or is too large or too deep")
                    + SyntaxMistakes.ofYaml(text));
        }
        return document.sections;
    }

    /** Returns the keys as one section; none if there are no keys. */
    static List<Map<String, String>> ofJson(String text, DottedNames dottedNames) {
        DocumentKeys document = new DocumentKeys(dottedNames);
        JsonMapper mapper = JsonMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try (JsonParser parser = mapper.createParser(text)) {
            if (parser.nextToken() != null) {
                document.add("", parser, 0);
            }
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("continues after the end of its JSON");
            }
        } catch (JacksonException e) {
            String cause = SyntaxMistakes.ofJson(text);
            String line = e.getLocation() == null
                    ? ""
                    : ", in line " + e.getLocation().getLineNr();
            throw new IllegalArgumentException(
                    "is not valid JSON" + (cause.isEmpty() ? ", or has a key twice" + line : cause));
        }
        document.endSection();
        return document.sections;
    }

    private void add(String path, JsonParser parser, int depth) {
        count(path, depth);
        if (parser.isExpectedStartObjectToken()) {
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                add(join(path, name), parser, depth + 1);
            }
        } else if (parser.isExpectedStartArrayToken()) {
            int index = 0;
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                add(path + "[" + index++ + "]", parser, depth + 1);
            }
            if (index == 0) {
                put(path, "");
            }
        } else if (!parser.hasToken(JsonToken.VALUE_NULL)) {
            put(path, parser.getString());
        }
    }

    private void add(String path, Node node, int depth) {
        count(path, depth);
        if (node instanceof MappingNode mapping) {
            members(mapping, depth).forEach((name, value) -> add(join(path, name), value, depth + 1));
        } else if (node instanceof SequenceNode list) {
            for (int index = 0; index < list.getValue().size(); index++) {
                add(path + "[" + index + "]", list.getValue().get(index), depth + 1);
            }
            if (list.getValue().isEmpty()) {
                put(path, "");
            }
        } else if (node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL)) {
            // A key may occur both nested and with dots. The later one wins, as in Spring.
            keys.remove(path);
            put(path, scalar.getValue());
        }
    }

    /** Returns the members of a mapping, including those that it inherits with {@code <<}. */
    private Map<String, Node> members(Node node, int depth) {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid("merges something that is not a mapping", node);
        }
        Map<String, Node> members = new LinkedHashMap<>();
        List<Node> inherited = new ArrayList<>();
        for (NodeTuple member : mapping.getValue()) {
            Node value = member.getValueNode();
            if (!(member.getKeyNode() instanceof ScalarNode name)) {
                throw invalid("has a key that is not a string", member.getKeyNode());
            }
            count(name.getValue(), depth);
            if (name.getTag().equals(Tag.MERGE)) {
                inherited.addAll(value instanceof SequenceNode list ? list.getValue() : List.of(value));
            } else if (members.put(name.getValue(), value) != null) {
                throw invalid("has a key twice", name);
            }
        }
        for (Node parent : inherited) {
            count("", depth);
            members(parent, depth + 1).forEach(members::putIfAbsent);
        }
        return members;
    }

    private static IllegalArgumentException invalid(String problem, Node node) {
        return new IllegalArgumentException(
                problem + " in line " + (node.getStartMark().getLine() + 1));
    }

    private String join(String path, String name) {
        if (path.isEmpty() || name.startsWith("[")) {
            return path + name;
        }
        boolean isDotted = (name.contains(".") || name.contains("/")) && !name.contains("]");
        return isDotted && dottedNames == DottedNames.IN_BRACKETS ? path + "[" + name + "]" : path + "." + name;
    }

    private void put(String path, String value) {
        count(value, 0);
        if (keys.put(path, value) != null) {
            throw new IllegalArgumentException("is ambiguous: " + path + " is there twice");
        }
    }

    private void count(String text, int depth) {
        size += text.length() + 1;
        if (size > MAX_SIZE || depth > MAX_DEPTH) {
            throw new IllegalArgumentException("is too large or too deep, with its aliases expanded");
        }
    }

    private void endSection() {
        if (!keys.isEmpty()) {
            sections.add(keys);
            keys = new TreeMap<>();
        }
    }
}
