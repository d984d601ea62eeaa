package io.quorate.mutation.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A mistake that a developer could make, as a change of a source.
 *
 * @param file the source, as a path from the directory of the project
 * @param find the right code; it occurs once, spaces and line breaks aside
 * @param replace the mistake
 */
public record Mutation(String file, String find, String replace) {

    /** Spaces, line breaks and comments that may stand between two words of the code. */
    private static final String GAP = "\\s+(?://.*\\s+)*";

    /**
     * Returns the changes that make a mistake.
     *
     * @param directory the beginning of the sources' paths
     * @param changes three texts for each change: the source, the right code, and the mistake
     */
    public static List<Mutation> in(String directory, String... changes) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = 0; i < changes.length; i += 3) {
            mutations.add(new Mutation(directory + changes[i], changes[i + 1], changes[i + 2]));
        }
        return mutations;
    }

    /** Returns the changed sources by their paths. Fails if a change no longer applies. Compiles nothing. */
    public static Map<Path, String> sources(List<Mutation> mutations) {
        Map<Path, String> sources = new LinkedHashMap<>();
        for (Mutation each : mutations) {
            Path path = each.path();
            sources.put(path, each.applyTo(sources.computeIfAbsent(path, Mutation::read)));
        }
        return sources;
    }

    private Path path() {
        // The tests of a module run in its directory.
        Path project = Path.of("").toAbsolutePath();
        while (!Files.exists(project.resolve(file))) {
            project = requireNonNull(project.getParent(), file + " does not exist");
        }
        return project.resolve(file);
    }

    private String applyTo(String source) {
        String code = Stream.of(find.strip().split("\\s+")).map(Pattern::quote).collect(Collectors.joining(GAP));
        Matcher right = Pattern.compile(code).matcher(source);
        assertThat(right.find())
                .as("%s no longer reads `%s`: bring the mutation up to date", file, find)
                .isTrue();
        String mutated = source.substring(0, right.start()) + replace + source.substring(right.end());
        assertThat(right.find())
                .as("`%s` occurs more than once in %s: make the mutation say which", find, file)
                .isFalse();
        return mutated;
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
