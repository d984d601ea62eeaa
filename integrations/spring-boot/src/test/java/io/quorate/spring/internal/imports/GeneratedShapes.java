package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.tools.ToolProvider;

/**
 * Generates and compiles an application with one properties class for each {@link Trait}. The classes vary in the depth
 * of their keys, in their accessors, which have the forms that Lombok generates, and in the module of their parts.
 */
final class GeneratedShapes {

    /** What a class does beside holding values. Each has a method {@code derived}, which shows the result. */
    enum Trait {
        NOTHING(true, "public Object derived() { return size; }"),
        DERIVES_IN_A_SETTER(true, """
                private int twice;
                private void onSize() { twice = 2 * size; }
                public Object derived() { return twice; }"""),
        VALIDATES(true, """
                private void onSize() { Statics.check(size); }
                public Object derived() { return new ArrayList<>(hosts).add("x"); }"""),
        HOLDS_A_BEAN(true, """
                @Autowired private Environment environment;
                public Object derived() { return environment.getProperty("none"); }"""),
        SCOPED(true, """
                private int first;
                @PostConstruct void initialize() { first = size; }
                public Object derived() { return first; }"""),
        CALLBACK(false, SCOPED.code),
        LAZY_GETTER(false, """
                private final AtomicReference<Object> label = new AtomicReference<>();
                public String getLabel() {
                    Object value = this.label.get();
                    if (value == null) {
                        synchronized (this.label) {
                            value = this.label.get();
                            if (value == null) {
                                String actual = "size " + size;
                                value = actual == null ? this.label : actual;
                                this.label.set(value);
                            }
                        }
                    }
                    return (String) (value == this.label ? null : value);
                }
                public Object derived() { return getLabel(); }"""),
        CACHE(false, """
                private final Map<String, Integer> cache = new HashMap<>();
                public Map<String, Integer> getCache() { return cache; }
                public Object derived() { return getCache().computeIfAbsent("a", key -> size); }"""),
        LISTENER(false, """
                private final Map<String, Integer> index = new HashMap<>();
                public Map<String, Integer> getIndex() { return index; }
                @EventListener private void on(ContextRefreshedEvent event) { index.put("a", size); }
                public Object derived() { return index; }"""),
        WRITES_A_STATIC(false, """
                private void onSize() { Statics.writes().add(size); }
                public Object derived() { return size; }""");

        final boolean follows;
        private final String code;

        Trait(boolean follows, String code) {
            this.follows = follows;
            this.code = code;
        }
    }

    /** A generated bean, with rows of a key and its values. */
    record Shape(String bean, Trait trait, List<List<String>> keys) {
        String prefix() {
            return "shop." + bean + ".";
        }
    }

    private static final String IMPORTS = """
            import com.example.common.*;
            import jakarta.annotation.PostConstruct;
            import java.util.*;
            import java.util.concurrent.atomic.*;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.context.properties.ConfigurationProperties;
            import org.springframework.cloud.context.config.annotation.RefreshScope;
            import org.springframework.context.annotation.Bean;
            import org.springframework.context.event.ContextRefreshedEvent;
            import org.springframework.context.event.EventListener;
            import org.springframework.core.env.Environment;
            """;

    private static final String STATICS = """
            public class Statics {
                private static final Set<Integer> FORBIDDEN = new HashSet<>(Set.of(13));
                private static final List<Integer> WRITES = new Vector<>();
                public static List<Integer> writes() { return WRITES; }
                public static void check(int size) {
                    if (FORBIDDEN.contains(size)) { throw new IllegalArgumentException("unlucky"); }
                }
            }""";

    final List<Shape> shapes = new ArrayList<>();
    private final List<String> files = new ArrayList<>();
    private final Random random;
    private final Path directory;

    GeneratedShapes(Random random, Path directory) {
        this.random = random;
        this.directory = directory;
    }

    /** Returns a loader with {@code com.example.shop.Shop}, whose package {@code common} is another module. */
    URLClassLoader compile() throws IOException {
        write("common", "Statics", STATICS);
        StringBuilder beans = new StringBuilder();
        for (Trait trait : Trait.values()) {
            beans.append(addShape(trait));
        }
        write(
                "shop",
                "Shop",
                "@org.springframework.boot.autoconfigure.AutoConfigurationPackage public class Shop {" + beans + "}");
        Path shop = directory.resolve("shop-classes");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", shop.toString()));
        arguments.addAll(files);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        Path common = directory.resolve("common-classes");
        Files.move(
                shop.resolve("com/example/common"),
                Files.createDirectories(common.resolve("com/example")).resolve("common"));
        return new URLClassLoader(
                new URL[] {shop.toUri().toURL(), common.toUri().toURL()},
                getClass().getClassLoader());
    }

    /** Writes the classes of one bean, and returns its {@code @Bean} method. */
    private String addShape(Trait trait) throws IOException {
        String name = "S" + shapes.size();
        Shape shape = new Shape("s" + shapes.size(), trait, new ArrayList<>());
        shapes.add(shape);
        // The longest key has two more parts, and the first shape reaches the limit.
        int most = ImportValues.MAX_DEPTH - 2;
        int parts = trait == Trait.NOTHING ? most : random.nextInt(2, most + 1);
        String module = random.nextBoolean() ? "common" : "shop";
        write(
                module,
                name + "Base",
                "public class " + name + "Base {" + property(name + "Base", "String", "name", "\"none\"") + "}");
        shape.keys().add(List.of(shape.prefix() + "name", "a", "b"));
        // Lombok's @RequiredArgsConstructor.
        boolean hasConstructor = trait != Trait.SCOPED && random.nextInt(3) == 0;
        String constructor =
                "private final Environment other; public %s(Environment other) { this.other = other; }".formatted(name);
        write(
                "shop",
                name,
                "public class %1$s extends %1$sBase { %2$s %3$s %4$s }"
                        .formatted(
                                name,
                                hasConstructor ? constructor : "",
                                trait.code,
                                level(shape, name, module, shape.prefix(), parts - 2)));
        return "@Bean %s @ConfigurationProperties(\"shop.%s\") %s %2$s(Environment other) { return new %3$s(%s); }\n"
                .formatted(
                        trait == Trait.SCOPED ? "@RefreshScope" : "",
                        shape.bean(),
                        name,
                        hasConstructor ? "other" : "");
    }

    /** Returns the members of one class, and writes the classes below it. */
    private String level(Shape shape, String name, String module, String path, int partsLeft) throws IOException {
        boolean isRoot = path.equals(shape.prefix());
        if (isRoot || partsLeft == 0) {
            shape.keys().add(List.of(path + "size", "2", "3"));
            shape.keys().add(List.of(path + "hosts", "a", "a,b", "c,b,a"));
            List.of("a", "b", "c").forEach(key -> shape.keys().add(List.of(path + "limits." + key, "1", "2")));
        }
        String size = property(name, "int", "size", "1");
        String members = (isRoot && shape.trait().code.contains("onSize")
                        ? size.replace("= value;", "= value; onSize();")
                        : size)
                + container(name, "List<String>", "hosts", "new ArrayList<>(List.of(\"home\"))")
                + container(name, "Map<String, Integer>", "limits", "new LinkedHashMap<>()");
        if (partsLeft == 0) {
            members += "public Object getNext() { return null; }";
        } else {
            String next = name + "N";
            int form = random.nextInt(partsLeft > 1 ? 3 : 2);
            members += switch (form) {
                case 0 -> container(name, next, "next", "new " + next + "()");
                case 1 -> property(name, next, "next", "null");
                default -> container(name, "Map<String, " + next + ">", "next", "new LinkedHashMap<>()");
            };
            String below = level(
                    shape, next, module, path + (form == 2 ? "next.eu." : "next."), partsLeft - (form == 2 ? 2 : 1));
            write(module, next, "public class " + next + " {" + below + "}");
        }
        return members + "public String toString() { return \"[\" + size + hosts + limits + getNext()"
                + (isRoot ? " + getName() + derived()" : "") + " + \"]\"; }";
    }

    private String container(String owner, String type, String name, String initial) {
        return random.nextBoolean()
                ? property(owner, type, name, initial)
                : field("final " + type, type, name, initial);
    }

    /** Returns a field with the accessors of {@code @Data}, {@code @Accessors(chain = true)} or {@code @NonNull}. */
    private String property(String owner, String type, String name, String initial) {
        boolean chains = random.nextInt(3) == 0;
        String check = !type.equals("int") && random.nextInt(3) == 0
                ? "if (value == null) { throw new NullPointerException(\"is marked non-null\"); }"
                : "";
        return field(type, type, name, initial)
                + "public %s set%s(%s value) { %s this.%s = value; %s }\n"
                        .formatted(
                                chains ? owner : "void",
                                capitalized(name),
                                type,
                                check,
                                name,
                                chains ? "return this;" : "");
    }

    private static String field(String declared, String type, String name, String initial) {
        return "private %s %s = %s; public %s get%s() { return this.%2$s; }\n"
                .formatted(declared, name, initial, type, capitalized(name));
    }

    private static String capitalized(String name) {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private void write(String module, String name, String code) throws IOException {
        String text = "package com.example." + module + ";\n" + IMPORTS + code;
        files.add(Files.writeString(directory.resolve(name + ".java"), text).toString());
    }
}
