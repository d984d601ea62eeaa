package io.quorate.spring.internal.bytecode;

import java.io.PrintStream;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.asm.Handle;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds what some methods of an object read and change, without running them. It follows the calls of the application's
 * classes, and the static calls of libraries. It judges each other call by its name.
 *
 * <p>Each value on the operand stack is the object itself, the {@link Field} through which the code has reached it,
 * something else that the whole JVM shares, or unknown.
 */
public final class CodeEffects {

    /** What the caller knows about the classes that the code uses. */
    public interface Classes {

        /** Returns whether a class belongs to the application. */
        boolean includes(Class<?> type);

        boolean isImmutable(Class<?> type);

        boolean isLogger(Class<?> type);

        /** Returns whether a static field's value may change once the object has it in one of its own fields. */
        boolean mayChangeIn(Field own, Field constant);
    }

    private static final Object THIS = "this";
    private static final Object SHARED = "shared";
    private static final int MAX_METHODS = 1_000;

    /** The libraries whose names say what their methods do. */
    private static final Pattern KNOWN = Pattern.compile(
            "(javax?|jakarta|kotlin|org/slf4j|org/springframework|com/google/common|org/apache/commons|io/quorate)/.*");

    private static final Pattern CHANGES = Pattern.compile("(set|add|put|remove|clear|compute|merge|replace|retain"
            + "|offer|push|poll|pop|sort|append|increment|decrement|getAnd|compareAnd|update|accumulate|register"
            + "|submit|schedule|shutdown)([A-Z].*)?");
    private static final Pattern SETS_GLOBALLY = Pattern.compile("(set|clear|register|install)[A-Z].*");
    private static final Pattern ONLY_READS = Pattern.compile("<init>|(forEach|check|validate|verify|ifPresent).*");
    private static final Pattern RETURNS_A_PART =
            Pattern.compile("get(?!.*Instance).*|keySet|values|entrySet|iterator|next|subList|requireNonNull");
    private static final Pattern LEAVES_THE_OBJECT = Pattern.compile("java/("
            + "nio/file/Files\\.(write|create|delete|move|copy|newOutput|newBufferedWriter).*"
            + "|io/File\\.(mkdir|create|delete|rename).*|io/File(OutputStream|Writer)\\.<init>"
            + "|net/(Server)?Socket\\.<init>|sql/DriverManager\\.getConnection|util/Timer\\.<init>"
            + "|lang/(Thread|ProcessBuilder)\\.start|lang/Runtime\\.exec|lang/System\\.(exit|load.*)"
            + "|security/Security\\.(add|insert|remove).*)");
    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map)\\.(of|ofEntries|copyOf)|Collections\\.(unmodifiable|empty|singleton).*)");

    private final Set<Field> reads = new HashSet<>();
    private final Set<Field> changes = new HashSet<>();
    private final Set<Field> unmodifiable = new HashSet<>();
    private final Set<Field> opaque = new HashSet<>();
    private final Set<Class<?>> used = new HashSet<>();
    private final Class<?> type;
    private final Classes classes;
    private final Map<Class<?>, Bytecode> files = new HashMap<>();
    private final Map<List<Object>, Optional<Object>> results = new HashMap<>();
    private boolean changesStaticState;
    private boolean mayHaveOtherEffects;

    private CodeEffects(Class<?> type, Classes classes) {
        this.type = type;
        this.classes = classes;
    }

    /** Examines some constructors and methods of a class. May initialize the classes whose static fields they read. */
    public static CodeEffects of(Class<?> type, Classes classes, Stream<? extends Executable> members) {
        CodeEffects effects = new CodeEffects(type, classes);
        members.forEach(member -> effects.follow(
                member.getDeclaringClass(),
                Bytecode.signature(member),
                Modifier.isStatic(member.getModifiers()) ? List.of() : List.of(THIS)));
        return effects;
    }

    /** Returns the object's fields that the code reads. */
    public Set<Field> reads() {
        return reads;
    }

    /** Returns the object's fields that the code assigns, or whose content it changes. */
    public Set<Field> changes() {
        return changes;
    }

    /** Returns the object's fields that get an unmodifiable collection. */
    public Set<Field> unmodifiable() {
        return unmodifiable;
    }

    /** Returns the object's fields that lead to code that is neither Spring's nor readable, as an interface does. */
    public Set<Field> opaque() {
        return opaque;
    }

    /** Returns the classes of the other objects whose methods or fields the code uses. */
    public Set<Class<?>> used() {
        return used;
    }

    public boolean changesStaticState() {
        return changesStaticState;
    }

    /** Returns whether the code may change static state, a file or the like. That includes unreadable code. */
    public boolean mayChangeOtherObjects() {
        return changesStaticState || mayHaveOtherEffects;
    }

    /** Returns the result of a method, unless neither the class nor a superclass has readable code for it. */
    private Optional<Object> follow(Class<?> owner, String signature, List<Object> arguments) {
        List<Object> call = List.of(owner, signature, arguments);
        Optional<Object> known = results.putIfAbsent(call, Optional.of(OperandStack.UNKNOWN));
        if (known != null) {
            return known;
        }
        Optional<Object> result = Optional.empty();
        for (Class<?> each = owner; each != null && !isKnown(each) && result.isEmpty(); each = each.getSuperclass()) {
            if (results.size() > MAX_METHODS) {
                mayHaveOtherEffects = true;
                break;
            }
            Body body = new Body(classes.includes(each), arguments);
            try {
                files.computeIfAbsent(each, Bytecode::new).visit(signature::equals, body);
            } catch (RuntimeException | LinkageError unreadable) {
                mayHaveOtherEffects = true;
            }
            result = body.result;
        }
        results.put(call, result);
        return result;
    }

    private boolean isKnown(Class<?> owner) {
        return owner.isArray() || (KNOWN.matcher(Type.getInternalName(owner)).matches() && !classes.includes(owner));
    }

    /** A class that is absent counts as {@code Object}, because code that needs it cannot run. */
    private Class<?> load(Type name) {
        try {
            return ClassUtils.forName(name.getClassName(), type.getClassLoader());
        } catch (ClassNotFoundException | LinkageError absent) {
            return Object.class;
        }
    }

    /** Visits one method. */
    private final class Body extends OperandStack {

        private final boolean isOfApplication;
        private final Map<Integer, Object> variables = new HashMap<>();
        private Optional<Object> result = Optional.empty();
        private String lastCall = "";

        Body(boolean isOfApplication, List<Object> arguments) {
            this.isOfApplication = isOfApplication;
            arguments.forEach(argument -> variables.put(variables.size(), argument));
        }

        @Override
        protected void onExit() {
            Object top = pop(1).get(0);
            result = result.filter(earlier -> !earlier.equals(UNKNOWN)).or(() -> Optional.of(top));
        }

        @Override
        protected void onArrayStore(Object array) {
            change(array);
        }

        @Override
        public void visitVarInsn(int opcode, int index) {
            int size = opcode == LLOAD || opcode == DLOAD || opcode == LSTORE || opcode == DSTORE ? 2 : 1;
            if (opcode == ALOAD) {
                push(variables.getOrDefault(index, UNKNOWN));
            } else if (opcode < ISTORE) {
                replace(0, size);
            } else {
                variables.put(index, pop(size).get(0));
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String ownerName, String name, String descriptor) {
            Class<?> owner = load(Type.getObjectType(ownerName));
            Type kind = Type.getType(descriptor);
            boolean isRead = opcode == GETFIELD || opcode == GETSTATIC;
            Object value = isRead ? UNKNOWN : pop(kind.getSize()).get(0);
            Object target = opcode == GETSTATIC || opcode == PUTSTATIC ? SHARED : receiver(owner, pop(1).get(0));
            Field field = ReflectionUtils.findField(owner, name);
            boolean isOwn = field != null && target.equals(THIS);
            if (isRead) {
                pushAs(kind, field != null && (isOwn || opcode == GETSTATIC) ? field : target);
            } else {
                change(target);
            }
            if (field != null && isOwn) {
                (isRead ? reads : changes).add(field);
                if (!isRead) {
                    onAssigned(field, value);
                }
            }
            lastCall = "";
        }

        private void onAssigned(Field field, Object value) {
            if (UNMODIFIABLE.matcher(lastCall).matches()) {
                unmodifiable.add(field);
            }
            changesStaticState |= value instanceof Field constant
                    && Modifier.isStatic(constant.getModifiers())
                    && field.getType().isAssignableFrom(constant.getType())
                    && classes.mayChangeIn(field, constant);
        }

        /** Notes the use of an object. The whole JVM shares the constants of an enum. */
        private Object receiver(Class<?> owner, Object value) {
            if (!value.equals(THIS)) {
                used.add(owner);
            }
            return Enum.class.isAssignableFrom(owner) ? SHARED : value;
        }

        private void change(Object target) {
            if (target instanceof Field field && !Modifier.isStatic(field.getModifiers())) {
                changes.add(field);
            } else if (target instanceof Field || target.equals(SHARED)) {
                // A library's static field is often only a cache.
                changesStaticState |= isOfApplication;
                mayHaveOtherEffects = true;
            }
        }

        private void pushAs(Type kind, Object value) {
            if (kind.getSort() >= Type.ARRAY && !classes.isImmutable(load(kind))) {
                push(value);
            } else {
                replace(0, kind.getSize());
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            List<Object> arguments = pop(slotsOf(descriptor, opcode == INVOKESTATIC));
            pushAs(Type.getReturnType(descriptor), call(opcode, owner, name, descriptor, arguments));
            lastCall = owner + "." + name;
        }

        /** A lambda or a method reference counts as a call. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
            List<Object> captured = pop(slotsOf(descriptor, true));
            // As in forEach, the lambda may receive the parts of the static value on which it is called.
            Object below = pop(1).get(0);
            push(below);
            Object part = below instanceof Field field && Modifier.isStatic(field.getModifiers()) ? below : UNKNOWN;
            for (Object constant : constants) {
                if (constant instanceof Handle method && method.getTag() >= H_INVOKEVIRTUAL) {
                    List<Object> arguments = new ArrayList<>(captured);
                    boolean isNew = method.getTag() == H_NEWINVOKESPECIAL;
                    arguments.add(isNew ? 0 : arguments.size(), isNew ? UNKNOWN : part);
                    int opcode = method.getTag() == H_INVOKESTATIC ? INVOKESTATIC : INVOKEVIRTUAL;
                    call(opcode, method.getOwner(), method.getName(), method.getDesc(), arguments);
                }
            }
            replace(0, Type.getReturnType(descriptor).getSize());
        }

        private static int slotsOf(String descriptor, boolean isStatic) {
            return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - (isStatic ? 1 : 0);
        }

        private Object call(int opcode, String ownerName, String name, String descriptor, List<Object> arguments) {
            Class<?> owner = load(Type.getObjectType(ownerName));
            boolean isStatic = opcode == INVOKESTATIC;
            Object first = arguments.isEmpty() ? UNKNOWN : arguments.get(0);
            Object target = isStatic || name.equals("<init>") ? first : receiver(owner, first);
            Class<?> actual = !isStatic && opcode != INVOKESPECIAL && target.equals(THIS) ? type : owner;
            mayHaveOtherEffects |=
                    LEAVES_THE_OBJECT.matcher(ownerName + "." + name).matches();
            if (isStatic
                    && !classes.includes(owner)
                    && SETS_GLOBALLY.matcher(name).matches()) {
                change(SHARED);
            }
            // A coverage tool adds methods that begin with a dollar sign.
            Optional<Object> followed = (isStatic || classes.includes(actual)) && !name.startsWith("$")
                    ? follow(actual, name + descriptor, arguments)
                    : Optional.empty();
            return followed.orElseGet(
                    () -> isStatic ? judgeStatic(name, descriptor, target) : judge(owner, name, descriptor, target));
        }

        /** Judges a method such as {@code Collections.addAll} or {@code System.getProperties}. */
        private Object judgeStatic(String name, String descriptor, Object first) {
            if (CHANGES.matcher(name).matches() && descriptor.startsWith("(Ljava/util/")) {
                change(first);
            }
            if (!RETURNS_A_PART.matcher(name).matches()) {
                return UNKNOWN;
            }
            return name.startsWith("get") ? SHARED : first;
        }

        /** A method without a result exists for its effect, unless it validates or logs. */
        private Object judge(Class<?> owner, String name, String descriptor, Object target) {
            if (classes.isImmutable(owner)) {
                return UNKNOWN;
            }
            boolean logs = classes.isLogger(owner) || owner == PrintStream.class;
            if (CHANGES.matcher(name).matches()
                    || (descriptor.endsWith(")V")
                            && !logs
                            && !ONLY_READS.matcher(name).matches())) {
                change(target);
            }
            if (target instanceof Field field && !logs && !owner.getName().startsWith("org.springframework.")) {
                opaque.add(field);
            }
            return RETURNS_A_PART.matcher(name).matches() && !target.equals(THIS) ? target : UNKNOWN;
        }
    }
}
