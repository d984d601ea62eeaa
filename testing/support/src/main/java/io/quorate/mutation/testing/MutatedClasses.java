package io.quorate.mutation.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Loads this library and its tests again, with some classes compiled from changed sources. Everything else is shared.
 */
public final class MutatedClasses extends ClassLoader {

    /** The changed classes, by their names. */
    private final Map<String, ByteArrayOutputStream> compiled;

    private MutatedClasses(Map<String, ByteArrayOutputStream> compiled) {
        super(MutatedClasses.class.getClassLoader());
        this.compiled = compiled;
    }

    /**
     * Compiles the changed sources.
     *
     * @param needed a class of each library that they are compiled against, besides SLF4J and JSpecify
     */
    public static MutatedClasses with(List<Mutation> mutations, Class<?>... needed) throws IOException {
        List<JavaFileObject> sources = new ArrayList<>();
        Mutation.sources(mutations).forEach((file, code) -> sources.add(new Source(file, code)));
        JavaCompiler compiler = requireNonNull(ToolProvider.getSystemJavaCompiler());
        try (Output output = new Output(compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8))) {
            List<String> options =
                    List.of("-proc:none", "-nowarn", "-XDsuppressNotes", "-classpath", classPath(needed));
            boolean compiles =
                    compiler.getTask(null, output, null, options, null, sources).call();
            assertThat(compiles).as("%s compiles", mutations).isTrue();
            return new MutatedClasses(output.classes);
        }
    }

    /**
     * Loads the classes again without a change. A check must pass on these, or its failure on a mutant says nothing.
     */
    public static MutatedClasses unchanged() {
        return new MutatedClasses(Map.of());
    }

    /** A source in memory. */
    private static final class Source extends SimpleJavaFileObject {

        private final String code;

        Source(Path file, String code) {
            super(file.toUri(), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }
    }

    /** Keeps what the compiler writes in memory. */
    private static final class Output extends ForwardingJavaFileManager<StandardJavaFileManager> {

        private final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

        Output(StandardJavaFileManager libraries) {
            super(libraries);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, @Nullable FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return classes.computeIfAbsent(name, type -> new ByteArrayOutputStream());
                }
            };
        }
    }

    /** Calls a static method of the class that has this name here, and returns its result. */
    public @Nullable Object call(Class<?> type, String method, Object... arguments)
            throws ReflectiveOperationException {
        for (Method each : loadClass(type.getName()).getDeclaredMethods()) {
            if (each.getName().equals(method) && each.getParameterCount() == arguments.length) {
                each.setAccessible(true);
                return each.invoke(null, arguments);
            }
        }
        throw new NoSuchMethodException(type + "." + method);
    }

    /** Returns the code of a class that is loaded again. */
    private byte[] bytes(String name) throws ClassNotFoundException {
        ByteArrayOutputStream mutated = compiled.get(name);
        if (mutated != null) {
            return mutated.toByteArray();
        }
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.quorate.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            byte[] bytes = bytes(name);
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    /** Returns where the classes are that a recipe is compiled against. */
    private static String classPath(Class<?>... needed) {
        return Stream.concat(Stream.of(Logger.class, NullMarked.class), Stream.of(needed))
                .map(type -> requireNonNull(type.getProtectionDomain().getCodeSource())
                        .getLocation())
                .map(location -> Path.of(URI.create(location.toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
