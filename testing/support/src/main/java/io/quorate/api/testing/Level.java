package io.quorate.api.testing;

import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** How much a release promises about a type or a member, from most to least. See docs/compatibility.md. */
enum Level {
    STABLE(""),
    INCUBATING("io.quorate.Incubating"),
    FOR_AUTHORS("io.quorate.ForAuthors"),
    INTERNAL("");

    /** A name and no class, because the tests of the module with the annotations use this module. */
    private final String annotation;

    Level(String annotation) {
        this.annotation = annotation;
    }

    /** Returns the levels that the annotations of a package, a type or a member name. */
    static List<Level> declaredOn(AnnotatedElement element) {
        List<String> names = Arrays.stream(element.getDeclaredAnnotations())
                .map(each -> each.annotationType().getName())
                .toList();
        return Arrays.stream(values())
                .filter(level -> names.contains(level.annotation))
                .toList();
    }

    /** Returns the level of an element inside one of this level. An annotation can only lower the promise. */
    Level loweredBy(AnnotatedElement element) {
        return declaredOn(element).stream().reduce(this, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
