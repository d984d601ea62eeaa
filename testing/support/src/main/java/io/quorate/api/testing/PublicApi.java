package io.quorate.api.testing;

import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The public types of one module with their members, and the level of each. */
final class PublicApi {

    /** All types have these methods, or the compiler writes them. */
    private static final Set<String> IMPLIED_METHODS = Set.of("equals", "hashCode", "toString");

    private static final Set<String> IMPLIED_ENUM_METHODS = Set.of("values", "valueOf");

    private final List<Class<?>> types = new ArrayList<>();

    /** Reads a directory of classes, which must be on the class path. */
    PublicApi(Path classes) throws IOException, ClassNotFoundException {
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.map(classes::relativize).toList()) {
                String name = file.toString().replace(file.getFileSystem().getSeparator(), ".");
                if (name.endsWith(".class") && !name.endsWith("-info.class")) {
                    types.add(Class.forName(
                            name.replaceFirst("\\.class$", ""),
                            false,
                            getClass().getClassLoader()));
                }
            }
        }
        types.removeIf(type -> !isVisible(type));
        types.sort(Comparator.<Class<?>, String>comparing(Class::getPackageName).thenComparing(Class::getName));
    }

    /** Returns the public types, also the internal ones, sorted by name. */
    List<Class<?>> types() {
        return types;
    }

    /** Returns the fields, constructors and methods that a type declares for other packages, each sorted by name. */
    static List<Signature> members(Class<?> type) {
        Comparator<Signature> order = Comparator.<Signature, String>comparing(
                        signature -> ((Member) signature.element()).getName())
                .thenComparing(Signature::toString);
        return Stream.of(
                        visible(type.getDeclaredFields()).map(Signature::new),
                        visible(type.getDeclaredConstructors()).map(Signature::new),
                        visible(type.getDeclaredMethods())
                                .filter(method -> !isImplied(method))
                                .map(Signature::new))
                .flatMap(group -> group.sorted(order))
                .toList();
    }

    /** Returns the level of a type of any module. The types of the JDK and of other libraries count as stable. */
    Level levelOf(Class<?> type) {
        if (!type.getName().startsWith("io.quorate.")) {
            return Level.STABLE;
        }
        if (!isVisible(type) || type.getPackageName().contains(".internal")) {
            return Level.INTERNAL;
        }
        Class<?> outer = type.getDeclaringClass();
        return (outer == null ? Level.STABLE : levelOf(outer)).loweredBy(type);
    }

    /** Returns the level of a member of a type. */
    Level levelOf(Class<?> type, Signature member) {
        return levelOf(type).loweredBy(member.element());
    }

    private static <T extends Member> Stream<T> visible(T[] members) {
        return Arrays.stream(members).filter(member -> !member.isSynthetic() && isVisible(member.getModifiers()));
    }

    private static boolean isImplied(Method method) {
        return IMPLIED_METHODS.contains(method.getName())
                || (method.getDeclaringClass().isEnum() && IMPLIED_ENUM_METHODS.contains(method.getName()));
    }

    private static boolean isVisible(Class<?> type) {
        return isVisible(type.getModifiers())
                && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** Returns the directory or the jar that contains a class. */
    static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of " + type + " is no path", e);
        }
    }
}
