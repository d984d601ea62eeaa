package io.quorate.config.internal.binding;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.RecordComponent;
import java.util.stream.Stream;

/** Finds the annotations of other libraries by their simple names, so that Quorate depends on none of them. */
public final class Annotations {

    private Annotations() {}

    /** Accepts the annotation of any library that keeps it at run time. They differ in where they put it. */
    public static boolean isNullable(RecordComponent component) {
        return !component.getType().isPrimitive()
                && hasAnnotation("Nullable", component, component.getAnnotatedType(), component.getAccessor());
    }

    /** Returns whether one of some elements has an annotation of a simple name, from any library. */
    public static boolean hasAnnotation(String name, AnnotatedElement... elements) {
        return Stream.of(elements)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().equals(name));
    }
}
