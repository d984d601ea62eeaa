package io.quorate.tiers;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.platform.commons.annotation.Testable;

/** Finds the tests among compiled classes that no tier runs. */
final class TestClasses {

    /** Any other tag could keep a test out of all tiers. */
    private static final Set<String> TAGS = Set.of("real-time", "virtual-time");

    private final JavaClasses classes;

    /** The names of the classes that declare a {@link Nested} class. */
    private final Set<String> withNestedTests;

    TestClasses(JavaClasses classes) {
        this.classes = classes;
        this.withNestedTests = classes.stream()
                .filter(inner -> inner.isAnnotatedWith(Nested.class))
                .map(inner -> inner.getEnclosingClass().orElseThrow().getName())
                .collect(Collectors.toSet());
    }

    /** Returns a message for each test that Surefire would not find, or that an annotation turns off. */
    Stream<String> withoutTier() {
        Stream<String> misnamed = classes.stream()
                .filter(type -> type.isTopLevelClass() && isConcrete(type) && hasTests(type))
                .filter(type -> !type.getSimpleName().endsWith("Test"))
                .map(type -> type.getName() + " has tests, so its name must end with 'Test'");
        Stream<String> unbound = classes.stream()
                .filter(type -> type.isTopLevelClass() && !isConcrete(type) && hasTests(type))
                .filter(type ->
                        classes.stream().noneMatch(other -> isConcrete(other) && other.isAssignableTo(type.getName())))
                .map(type -> type.getName() + " has tests, but no test class extends it");
        Stream<String> notNested = classes.stream()
                .filter(type -> type.isInnerClass() && type.isMemberClass() && isConcrete(type) && hasTests(type))
                .filter(type -> !type.isAnnotatedWith(Nested.class))
                .map(type -> type.getName() + " has tests, so it needs @Nested");
        Stream<String> turnedOff = tests().filter(
                        test -> Stream.concat(test.getAnnotations().stream(), test.getOwner().getAnnotations().stream())
                                .anyMatch(TestClasses::turnsOff))
                .map(test -> name(test) + " has an annotation that keeps it out of the tiers: use @Gate or @Full");
        return Stream.of(misnamed, unbound, notNested, turnedOff).flatMap(messages -> messages);
    }

    /**
     * Returns a message for each test method that has run in none of these reports, unless it needs root.
     *
     * @param laterClasses the names of the classes that a later stage runs and checks
     */
    Stream<String> neverRun(List<Report> reports, List<String> laterClasses) {
        Map<String, Set<String>> typesByMethod = reports.stream()
                .flatMap(report -> report.results().stream())
                .filter(result -> result.outcome() != Report.Outcome.SKIPPED
                        || result.reason().startsWith("only root"))
                .collect(Collectors.groupingBy(
                        Report.Result::method, Collectors.mapping(Report.Result::type, Collectors.toSet())));
        return tests().filter(test -> typesByMethod.getOrDefault(test.getName(), Set.of()).stream()
                        .noneMatch(type -> classes.contain(type)
                                && classes.get(type)
                                        .isAssignableTo(test.getOwner().getName())))
                .filter(test -> !laterClasses.contains(test.getOwner().getName()))
                .map(test -> name(test) + " did not run, or was skipped on each backend");
    }

    /** Leaves out static nested classes, which hold the examples that other tests run themselves. */
    private Stream<JavaMethod> tests() {
        return classes.stream()
                .filter(type -> !isExample(type))
                .flatMap(type -> type.getMethods().stream())
                .filter(TestClasses::isTest);
    }

    private static boolean isExample(JavaClass type) {
        return type.getEnclosingClass()
                .map(outer -> !type.isInnerClass() || isExample(outer))
                .orElse(false);
    }

    private boolean hasTests(JavaClass type) {
        return type.getAllMethods().stream().anyMatch(TestClasses::isTest)
                || type.getClassHierarchy().stream().map(JavaClass::getName).anyMatch(withNestedTests::contains);
    }

    private static boolean isTest(JavaMethod method) {
        return method.isMetaAnnotatedWith(Testable.class);
    }

    private static boolean isConcrete(JavaClass type) {
        return !type.isInterface() && !type.getModifiers().contains(JavaModifier.ABSTRACT);
    }

    private static boolean turnsOff(JavaAnnotation<?> annotation) {
        String name = annotation.getRawType().getSimpleName();
        return name.equals("Disabled")
                || name.matches("EnabledIf(SystemPropert|EnvironmentVariable).*")
                || (name.equals("Tag")
                        && !TAGS.contains(annotation.get("value").orElseThrow().toString()));
    }

    private static String name(JavaMethod test) {
        return test.getOwner().getName() + "." + test.getName();
    }
}
