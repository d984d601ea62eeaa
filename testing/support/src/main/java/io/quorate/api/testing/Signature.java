package io.quorate.api.testing;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a type or a member as one line of text, and the classes that it names.
 *
 * <p>This class writes the line itself, because the text of {@code toGenericString} differs between JDKs.
 */
final class Signature {

    private static final Set<Type> IMPLIED_SUPERTYPES =
            Set.of(Object.class, Record.class, java.lang.annotation.Annotation.class);

    private final AnnotatedElement element;
    private final Set<Class<?>> classes = new LinkedHashSet<>();
    private final String text;

    Signature(Class<?> type) {
        this.element = type;
        this.text = kind(type) + " " + type.getCanonicalName() + variables(type.getTypeParameters()) + supertypes(type);
    }

    Signature(Field field) {
        this.element = field;
        this.text = field.isEnumConstant()
                ? field.getName()
                : modifiers(field.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC | Modifier.FINAL))
                        + name(field.getAnnotatedType()) + " " + field.getName();
    }

    Signature(Executable executable) {
        this.element = executable;
        String variables = variables(executable.getTypeParameters());
        String parameters = names("", ", ", executable.getAnnotatedParameterTypes());
        this.text = modifiers(executable)
                + (variables.isEmpty() ? "" : variables + " ")
                + (executable instanceof Method method
                        ? name(method.getAnnotatedReturnType()) + " " + method.getName()
                        : executable.getDeclaringClass().getSimpleName())
                + "(" + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
                + names(" throws ", ", ", executable.getAnnotatedExceptionTypes())
                + defaultValue(executable);
    }

    AnnotatedElement element() {
        return element;
    }

    Set<Class<?>> classes() {
        return classes;
    }

    @Override
    public String toString() {
        return text;
    }

    private static String kind(Class<?> type) {
        if (type.isAnnotation()) {
            return "@interface";
        }
        if (type.isEnum() || type.isRecord()) {
            return type.isEnum() ? "enum" : "record";
        }
        return (type.isSealed() ? "sealed " : "")
                + (type.isInterface()
                        ? "interface"
                        : modifiers(type.getModifiers() & (Modifier.ABSTRACT | Modifier.FINAL)) + "class");
    }

    private String supertypes(Class<?> type) {
        AnnotatedType[] superclass = Stream.ofNullable(type.isEnum() ? null : type.getAnnotatedSuperclass())
                .filter(each -> !IMPLIED_SUPERTYPES.contains(each.getType()))
                .toArray(AnnotatedType[]::new);
        AnnotatedType[] interfaces = Arrays.stream(type.getAnnotatedInterfaces())
                .filter(each -> !IMPLIED_SUPERTYPES.contains(each.getType()))
                .toArray(AnnotatedType[]::new);
        return names(" extends ", ", ", superclass)
                + names(type.isInterface() ? " extends " : " implements ", ", ", interfaces);
    }

    private static String modifiers(Executable executable) {
        if (executable instanceof Method method && method.isDefault()) {
            return "default ";
        }
        Class<?> owner = executable.getDeclaringClass();
        boolean isExtensibleClass = !owner.isInterface() && !Modifier.isFinal(owner.getModifiers());
        int shown = Modifier.PROTECTED | Modifier.STATIC | (isExtensibleClass ? Modifier.ABSTRACT | Modifier.FINAL : 0);
        return modifiers(executable.getModifiers() & shown);
    }

    private static String modifiers(int flags) {
        return flags == 0 ? "" : Modifier.toString(flags) + " ";
    }

    private static String defaultValue(Executable executable) {
        Object value = executable instanceof Method method ? method.getDefaultValue() : null;
        if (value == null) {
            return "";
        }
        Object shown = value instanceof Object[] array ? List.of(array) : value;
        return " default " + (shown instanceof String ? "\"" + shown + "\"" : shown);
    }

    private String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + upperBounds(variable.getAnnotatedBounds()))
                        .collect(joining(", ", "<", ">"));
    }

    private String upperBounds(AnnotatedType[] bounds) {
        boolean isImplied = bounds.length == 1 && bounds[0].getType().equals(Object.class) && !isNullable(bounds[0]);
        return isImplied ? "" : names(" extends ", " & ", bounds);
    }

    private String names(String prefix, String separator, AnnotatedType[] types) {
        return types.length == 0 ? "" : Arrays.stream(types).map(this::name).collect(joining(separator, prefix, ""));
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    /** Returns a type with its nullness and without its packages, and records the classes in it. */
    private String name(AnnotatedType type) {
        if (type instanceof AnnotatedArrayType array) {
            return name(array.getAnnotatedGenericComponentType()) + (isNullable(type) ? " @Nullable []" : "[]");
        }
        if (type instanceof AnnotatedWildcardType wildcard) {
            AnnotatedType[] lower = wildcard.getAnnotatedLowerBounds();
            return "?"
                    + (lower.length == 0
                            ? upperBounds(wildcard.getAnnotatedUpperBounds())
                            : names(" super ", " & ", lower));
        }
        String name = (isNullable(type) ? "@Nullable " : "") + rawName(type.getType());
        return type instanceof AnnotatedParameterizedType generic
                ? name + names("<", ", ", generic.getAnnotatedActualTypeArguments()) + ">"
                : name;
    }

    private String rawName(Type type) {
        if (type instanceof ParameterizedType generic) {
            return rawName(generic.getRawType());
        }
        if (!(type instanceof Class<?> plain) || plain.isPrimitive()) {
            return type.getTypeName();
        }
        classes.add(plain);
        return plain.getName().substring(plain.getPackageName().length() + 1).replace('$', '.');
    }
}
