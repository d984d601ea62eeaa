package io.quorate.api.testing;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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
                        + name(field.getGenericType()) + " " + field.getName();
    }

    Signature(Executable executable) {
        this.element = executable;
        String variables = variables(executable.getTypeParameters());
        String parameters = names("", ", ", executable.getGenericParameterTypes());
        this.text = modifiers(executable)
                + (variables.isEmpty() ? "" : variables + " ")
                + (executable instanceof Method method
                        ? name(method.getGenericReturnType()) + " " + method.getName()
                        : executable.getDeclaringClass().getSimpleName())
                + "(" + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
                + names(" throws ", ", ", executable.getGenericExceptionTypes())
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
        Type[] superclass = Stream.ofNullable(type.isEnum() ? null : type.getGenericSuperclass())
                .filter(each -> !IMPLIED_SUPERTYPES.contains(each))
                .toArray(Type[]::new);
        Type[] interfaces = Arrays.stream(type.getGenericInterfaces())
                .filter(each -> !IMPLIED_SUPERTYPES.contains(each))
                .toArray(Type[]::new);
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
                        .map(variable -> variable.getName() + upperBounds(variable.getBounds()))
                        .collect(joining(", ", "<", ">"));
    }

    private String upperBounds(Type[] bounds) {
        return List.of(bounds).equals(List.of(Object.class)) ? "" : names(" extends ", " & ", bounds);
    }

    private String names(String prefix, String separator, Type[] types) {
        return types.length == 0 ? "" : Arrays.stream(types).map(this::name).collect(joining(separator, prefix, ""));
    }

    /** Returns a type without its packages, and records the classes in it. */
    private String name(Type type) {
        if (type instanceof ParameterizedType generic) {
            return name(generic.getRawType()) + names("<", ", ", generic.getActualTypeArguments()) + ">";
        }
        if (type instanceof WildcardType wildcard) {
            return "?" + upperBounds(wildcard.getUpperBounds()) + names(" super ", " & ", wildcard.getLowerBounds());
        }
        if (type instanceof GenericArrayType array) {
            return name(array.getGenericComponentType()) + "[]";
        }
        if (!(type instanceof Class<?> plain) || plain.isPrimitive()) {
            return type.getTypeName();
        }
        if (plain.isArray()) {
            return name(plain.getComponentType()) + "[]";
        }
        classes.add(plain);
        return plain.getName().substring(plain.getPackageName().length() + 1).replace('$', '.');
    }
}
