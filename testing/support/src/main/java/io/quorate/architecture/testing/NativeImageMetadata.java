package io.quorate.architecture.testing;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares a module's files in {@code META-INF/native-image} with its classes and resources. */
final class NativeImageMetadata {

    /** The methods that read their caller by reflection, each with the hint that the caller needs. */
    private static final Map<String, String> HINTS = Map.of(
            "Printable.describe", "allDeclaredMethods",
            "BackendText.describe", "allDeclaredMethods",
            "AtomicIntegerFieldUpdater.newUpdater", "allDeclaredFields",
            "AtomicLongFieldUpdater.newUpdater", "allDeclaredFields",
            "AtomicReferenceFieldUpdater.newUpdater", "allDeclaredFields",
            "Lookup.findVarHandle", "allDeclaredFields");

    private final Path root;
    private final List<String> files;

    private NativeImageMetadata(Path root) throws IOException {
        this.root = root;
        try (Stream<Path> all = Files.walk(root)) {
            files = all.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString().replace('\\', '/'))
                    .toList();
        }
    }

    /** Returns the changes that the metadata in a directory or a jar needs. */
    static Set<String> problems(Path location, JavaClasses classes) throws IOException {
        if (Files.isDirectory(location)) {
            return new NativeImageMetadata(location).compareWith(classes);
        }
        try (FileSystem jar = FileSystems.newFileSystem(location)) {
            return new NativeImageMetadata(jar.getPath("/")).compareWith(classes);
        }
    }

    private Set<String> compareWith(JavaClasses classes) throws IOException {
        Set<String> problems = new TreeSet<>();
        String reflection = read("reflect-config.json");
        for (JavaClass type : classes) {
            for (JavaMethodCall call : type.getMethodCallsFromSelf()) {
                String hint = HINTS.get(call.getTargetOwner().getSimpleName() + "." + call.getName());
                boolean onlyDelegates = HINTS.containsKey(
                        type.getSimpleName() + "." + call.getOrigin().getName());
                String line = "{\"name\": \"" + type.getName() + "\", \"" + hint + "\": true}";
                if (hint != null && !onlyDelegates && !reflection.contains(line)) {
                    problems.add("add to reflect-config.json: " + line);
                }
            }
        }
        values("name", reflection)
                .filter(name -> name.startsWith("io.quorate.") && !classes.contain(name))
                .forEach(name -> problems.add("remove from reflect-config.json: " + name));
        List<String> patterns = values("pattern", read("resource-config.json")).toList();
        // Only programs have resources outside a folder.
        files.stream()
                .filter(file -> file.contains("/") && !file.startsWith("META-INF/") && !file.endsWith(".class"))
                .filter(file -> patterns.stream().noneMatch(file::matches))
                .forEach(file -> problems.add("add to resource-config.json: " + file));
        return problems;
    }

    private String read(String name) throws IOException {
        for (String file : files) {
            if (file.startsWith("META-INF/native-image/") && file.endsWith("/" + name)) {
                return Files.readString(root.resolve(file));
            }
        }
        return "";
    }

    private static Stream<String> values(String key, String json) {
        return Pattern.compile("\"" + key + "\": \"([^\"]+)\"")
                .matcher(json)
                .results()
                .map(match -> match.group(1));
    }
}
