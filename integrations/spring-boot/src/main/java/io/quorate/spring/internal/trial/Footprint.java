package io.quorate.spring.internal.trial;

import io.quorate.spring.internal.trial.MethodCode.Reference;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields that a method may use and change, also through the methods that it calls.
 *
 * @param used the fields that it reads or writes
 * @param assigned the fields that it assigns, apart from those that a constructor gives a new object
 * @param changed those fields, and the fields whose collection or atomic variable it may modify
 * @param stored the changed fields that may keep a value, unlike a counter or a queue
 * @param closes whether it may close an object, such as the pool that it replaces
 * @param clears whether it empties a collection or a map
 * @param looksUpBeans whether it may ask Spring for a bean
 * @param setsJdk whether it calls a static setter of the JDK, such as {@code System.setProperty}
 * @param callsOut whether it uses a static member of a library or the JDK, which may keep a value that we cannot see.
 *     Also whether it replaces a static object that it closes. Only another call can take back either
 */
record Footprint(
        Set<Field> used,
        Set<Field> assigned,
        Set<Field> changed,
        Set<Field> stored,
        boolean closes,
        boolean clears,
        boolean looksUpBeans,
        boolean setsJdk,
        boolean callsOut) {

    /** Returns whether the method may change something that a static field leads to. */
    boolean changesStaticState() {
        return setsJdk || staticFields().anyMatch(field -> leadsToAChange(field, new HashSet<>()));
    }

    Stream<Field> staticFields() {
        return used.stream().filter(field -> Modifier.isStatic(field.getModifiers()));
    }

    /** Returns the used instance fields that an object of a class has. */
    Stream<Field> fieldsIn(Class<?> type) {
        return used.stream()
                .filter(field -> !Modifier.isStatic(field.getModifiers())
                        && field.getDeclaringClass().isAssignableFrom(type));
    }

    boolean leadsToAChange(Field field, Set<Field> visited) {
        return changed.contains(field)
                || (visited.add(field) && fieldsIn(field.getType()).anyMatch(next -> leadsToAChange(next, visited)));
    }

    static boolean isContainer(Class<?> type) {
        return Map.class.isAssignableFrom(type)
                || Collection.class.isAssignableFrom(type)
                || type.getPackageName().equals("java.util.concurrent.atomic");
    }

    /**
     * Finds the footprints of the methods of one class. It follows all calls of the application's classes. Of a
     * library, it follows only the static methods without a result, because the others may merely fill a cache.
     * Thread-safe.
     */
    static final class Finder {

        private static final int MAX_METHODS = 1_000;

        /** The classes that setters use to validate, convert or log a value. */
        private static final Pattern HARMLESS = Pattern.compile("(kotlin|org/slf4j|org/springframework/util)/.*");

        /** The methods of the JDK's collections and atomic variables that modify them. */
        private static final Pattern MODIFIER = Pattern.compile(
                "(add|put|set|remove|retain|replace|compute|merge|clear|offer|push|getAnd|compareAnd).*|.*AndGet");

        /** The modifiers with which many threads count or collect. To undo one would also undo those of the others. */
        private static final Pattern COUNTER =
                Pattern.compile("merge|offer.*|getAnd(Add|Increment|Decrement)|(add|increment|decrement)AndGet");

        private static final Pattern CLOSER =
                Pattern.compile("(close|shutdown|cancel|stop|dispose|destroy|disconnect|interrupt)([A-Z].*)?");

        /**
         * The methods of {@code BeanFactory} and {@code ObjectProvider}. Static holders of the context copy their
         * names.
         */
        private static final Pattern LOOKUP = Pattern.compile("getBean.*|getObject|(getIf|if)(Available|Unique)");

        private final Class<?> type;
        private final CodeOrigin application;
        private final Map<Class<?>, Map<String, MethodCode>> classes = new ConcurrentHashMap<>();

        Finder(Class<?> type, CodeOrigin application) {
            this.type = type;
            this.application = application;
        }

        Footprint of(Executable start) {
            Set<Field> used = new HashSet<>();
            Set<Field> assigned = new HashSet<>();
            Set<Field> changed = new HashSet<>();
            Set<Field> stored = new HashSet<>();
            boolean closes = false;
            boolean clears = false;
            boolean looksUpBeans = false;
            boolean setsJdk = false;
            boolean callsOut = false;
            Set<Executable> visited = new HashSet<>();
            Deque<Executable> open = new ArrayDeque<>(List.of(start));
            while (!open.isEmpty() && visited.size() < MAX_METHODS) {
                Executable method = open.remove();
                Class<?> owner = method.getDeclaringClass();
                MethodCode code = codeOf(owner).get(MethodCode.signatureOf(method));
                if (code == null || !visited.add(method)) {
                    continue;
                }
                addFields(method, code, used, assigned, changed, stored);
                closes |= mayCloseOlderObject(code);
                for (Reference call : code.calls()) {
                    boolean isOfJdk =
                            call.owner().startsWith("java/") || call.owner().startsWith("javax/");
                    clears |= isOfJdk && call.name().equals("clear");
                    looksUpBeans |= LOOKUP.matcher(call.name()).matches();
                    setsJdk |= isOfJdk && call.isStatic() && isGlobalSetter(call);
                    boolean isSkipped =
                            isOfJdk || HARMLESS.matcher(call.owner()).matches();
                    List<Executable> targets = isSkipped ? List.of() : targetsOf(call, method);
                    callsOut |= call.isStatic() && !isSkipped && targets.isEmpty();
                    open.addAll(targets);
                }
                callsOut |= !application.includes(owner);
            }
            used.addAll(assigned);
            changed.addAll(assigned);
            stored.addAll(assigned);
            callsOut |= closes && stored.stream().anyMatch(field -> Modifier.isStatic(field.getModifiers()));
            callsOut |= setsJdk || used.stream().anyMatch(this::holdsLibraryObject);
            return new Footprint(
                    Set.copyOf(used),
                    Set.copyOf(assigned),
                    Set.copyOf(changed),
                    Set.copyOf(stored),
                    closes,
                    clears,
                    looksUpBeans,
                    setsJdk,
                    callsOut);
        }

        private Map<String, MethodCode> codeOf(Class<?> owner) {
            return classes.computeIfAbsent(owner, MethodCode::readAll);
        }

        /** A {@code try} with resources closes what it has opened. The compiler gives it {@code addSuppressed}. */
        private static boolean mayCloseOlderObject(MethodCode code) {
            List<String> calls = code.calls().stream()
                    .filter(call -> !call.isStatic())
                    .map(Reference::name)
                    .toList();
            return calls.stream()
                    .filter(CLOSER.asMatchPredicate())
                    .anyMatch(name -> !name.equals("close") || !calls.contains("addSuppressed"));
        }

        private boolean holdsLibraryObject(Field field) {
            return Modifier.isStatic(field.getModifiers())
                    && !StaticState.isLogger(field)
                    && !LibraryObjects.isSimple(field.getType())
                    && !field.getType().getPackageName().startsWith("java.")
                    && !application.includes(field.getType());
        }

        private static boolean isGlobalSetter(Reference call) {
            return call.name().startsWith("setDefault")
                    || call.name().equals("setProperty")
                    || call.name().equals("clearProperty");
        }

        private void addFields(
                Executable method,
                MethodCode code,
                Set<Field> used,
                Set<Field> assigned,
                Set<Field> changed,
                Set<Field> stored) {
            Class<?> owner = method.getDeclaringClass();
            List<String> modifiers = code.calls().stream()
                    .filter(call -> call.owner().startsWith("java/util/") && !call.isStatic())
                    .map(Reference::name)
                    .filter(MODIFIER.asMatchPredicate())
                    .toList();
            for (Reference read : code.reads()) {
                read.field(owner).filter(field -> !field.isSynthetic()).ifPresent(field -> {
                    used.add(field);
                    // A constructor usually copies a static collection of defaults into its own.
                    if (!modifiers.isEmpty()
                            && isContainer(field.getType())
                            && method instanceof Method
                            && !isOwnConstant(field)
                            && !isUnmodifiable(field)) {
                        changed.add(field);
                        if (!modifiers.stream().allMatch(COUNTER.asMatchPredicate())) {
                            stored.add(field);
                        }
                    }
                });
            }
            for (Reference write : code.writes()) {
                write.field(owner)
                        .filter(field -> !field.isSynthetic() && (write.isStatic() || method instanceof Method))
                        .ifPresent(assigned::add);
            }
        }

        /** {@link StaticState} judges the class's own static fields, because it can look at their values. */
        private boolean isOwnConstant(Field field) {
            return Modifier.isStatic(field.getModifiers())
                    && field.getDeclaringClass().isAssignableFrom(type);
        }

        /** Reads the code instead of the value, because it may be too early to initialize the field's class. */
        boolean isUnmodifiable(Field field) {
            return Modifier.isFinal(field.getModifiers())
                    && codeOf(field.getDeclaringClass()).values().stream()
                            .anyMatch(code -> code.unmodifiable().contains(field.getName()));
        }

        private List<Executable> targetsOf(Reference call, Executable caller) {
            return call.method(caller.getDeclaringClass()).stream()
                    .filter(target -> application.includes(target.getDeclaringClass())
                            || target.getDeclaringClass() == caller.getDeclaringClass()
                            || (call.isStatic() && call.descriptor().endsWith(")V")))
                    .filter(target -> !PropertyUses.isOfSpring(target.getDeclaringClass()))
                    .flatMap(target -> target instanceof Method
                                    && target.getDeclaringClass().isAssignableFrom(type)
                            ? Stream.concat(Stream.of(target), call.methodIn(type).stream())
                            : Stream.of(target))
                    .toList();
        }
    }
}
