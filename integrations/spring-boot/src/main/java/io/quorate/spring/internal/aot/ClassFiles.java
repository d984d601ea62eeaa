package io.quorate.spring.internal.aot;

import io.quorate.spring.internal.bytecode.Bytecode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Searches the class files of an application during Spring's AOT processing. */
final class ClassFiles {

    /** Includes the modules for Spring Cloud and Resilience4j. */
    private static final String OF_STARTERS = "classpath*:io/quorate/spring/**/*.class";

    private static final Pattern CLASS_NAME = Pattern.compile("([a-z]\\w*\\.)+[A-Z][\\w$]*");

    private final @Nullable ClassLoader loader;

    private interface Visitor {
        void visit(Resource file) throws IOException;
    }

    ClassFiles(@Nullable ClassLoader loader) {
        this.loader = loader;
    }

    /** Returns a class, unless the application lacks it or a class that its methods need. */
    Optional<Class<?>> load(String name) {
        try {
            Class<?> type = ClassUtils.forName(name, loader);
            ReflectionUtils.getAllDeclaredMethods(type);
            return Optional.of(type);
        } catch (ClassNotFoundException | LinkageError | IllegalStateException absent) {
            return Optional.empty();
        }
    }

    /** Returns the classes of the whole class path that mention an annotation, or an annotation composed of it. */
    Set<Class<?>> mentioning(List<Class<?>> annotations) {
        Set<Class<?>> found = new HashSet<>(annotations);
        List<Class<?>> open = new ArrayList<>(annotations);
        while (!open.isEmpty()) {
            List<String> descriptors =
                    open.stream().map(Class::descriptorString).toList();
            open.clear();
            forEach("classpath*:**/*.class", file -> {
                // A search in the bytes avoids parsing tens of thousands of classes.
                byte[] bytes = file.getContentAsByteArray();
                if (descriptors.stream().anyMatch(new String(bytes, StandardCharsets.ISO_8859_1)::contains)) {
                    load(new Bytecode(bytes).className())
                            .filter(found::add)
                            .filter(Class::isAnnotation)
                            .ifPresent(open::add);
                }
            });
        }
        return found;
    }

    /** Returns the class names that occur as strings in the code of Quorate's starters. */
    Set<String> classNamesInStarters() {
        Set<String> names = new TreeSet<>();
        MethodVisitor constants = new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public void visitLdcInsn(Object value) {
                if (value instanceof String text && CLASS_NAME.matcher(text).matches()) {
                    names.add(text);
                }
            }
        };
        forEach(OF_STARTERS, file -> new Bytecode(file.getContentAsByteArray()).visit(any -> true, constants));
        return names;
    }

    private void forEach(String pattern, Visitor visitor) {
        try {
            for (Resource file : new PathMatchingResourcePatternResolver(loader).getResources(pattern)) {
                visitor.visit(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Quorate cannot read the class path", e);
        }
    }
}
