package io.quorate.spring;

import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.support.AopUtils;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Warns of calls of a guarded method on {@code this} in the class files of a bean. Such calls bypass the proxy.
 *
 * <p>The search does not track values. It trusts a method that obtains another object of the bean's type, because that
 * may be the proxy. It does not read inner classes. It also reports a helper that only guarded methods call, which is
 * safe. Because it errs in both directions, it only warns.
 */
final class SelfCalls extends ClassVisitor {

    private static final Logger log = EscapingLogger.of(SelfCalls.class);

    private final Method guarded;
    private final Set<String> descriptors = new HashSet<>();
    private final Set<String> ownTypes = new HashSet<>();

    /** The methods that have the same guard, so that they and their lambdas need no proxy. */
    private final Set<String> covered = new HashSet<>();

    private final Set<String> callers = new TreeSet<>();

    private SelfCalls(Method guarded) {
        super(SpringAsmInfo.ASM_VERSION);
        this.guarded = guarded;
        descriptors.add(Type.getMethodDescriptor(guarded));
    }

    /** Logs a warning if methods of a class seem to call a method without its guard. */
    static void warnOf(Class<?> type, Method guarded) {
        Set<String> callers = callersOf(type, guarded);
        if (!callers.isEmpty()) {
            log.warn(
                    "{} runs without its @Locked or @LeaderOnly when it is called on 'this' in {}. Unless these callers"
                            + " always run under the same lock or leadership, move the method to another bean.",
                    ClassUtils.getQualifiedMethodName(guarded, type),
                    callers);
        }
    }

    private static Set<String> callersOf(Class<?> type, Method guarded) {
        SelfCalls search = new SelfCalls(guarded);
        List<Class<?>> hierarchy = new ArrayList<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            hierarchy.add(each);
            search.ownTypes.add(Type.getInternalName(each));
        }
        ReflectionUtils.doWithMethods(
                type,
                method -> {
                    search.covered.add(method.getName() + Type.getMethodDescriptor(method));
                    search.covered.add("lambda$" + method.getName() + "$");
                },
                search::covers);
        // A generic base class calls the method by another descriptor.
        ReflectionUtils.doWithMethods(
                type,
                method -> search.descriptors.add(Type.getMethodDescriptor(method)),
                method -> method.getName().equals(guarded.getName())
                        && AopUtils.getMostSpecificMethod(method, type).equals(guarded));
        hierarchy.forEach(search::read);
        // Default methods that the class has not overridden.
        Stream.of(type.getMethods())
                .filter(Method::isDefault)
                .map(Method::getDeclaringClass)
                .distinct()
                .filter(each -> !each.getName().startsWith("java."))
                .forEach(each -> {
                    search.ownTypes.add(Type.getInternalName(each));
                    search.read(each);
                });
        return search.callers;
    }

    private boolean covers(Method caller) {
        Locked lock = AnnotatedElementUtils.findMergedAnnotation(guarded, Locked.class);
        LeaderOnly leader = AnnotatedElementUtils.findMergedAnnotation(guarded, LeaderOnly.class);
        return (lock == null
                        || (!lock.value().contains("#{")
                                && lock.equals(AnnotatedElementUtils.findMergedAnnotation(caller, Locked.class))))
                && (leader == null
                        || leader.equals(AnnotatedElementUtils.findMergedAnnotation(caller, LeaderOnly.class)));
    }

    private void read(Class<?> type) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file != null) {
                new ClassReader(file).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | IllegalArgumentException e) {
            // A class file of a newer JDK is no reason to end the start.
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        boolean skip = (access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_STATIC)) != 0
                || covered.contains(name + descriptor)
                || covered.contains(name.substring(0, name.lastIndexOf('$') + 1))
                || Stream.of(Type.getArgumentTypes(descriptor)).anyMatch(this::isOwn);
        return skip ? null : new Caller(name);
    }

    private boolean isOwn(Type type) {
        return ownTypes.contains((type.getSort() == Type.ARRAY ? type.getElementType() : type).getInternalName());
    }

    private boolean isGuarded(String owner, String name, String descriptor) {
        return ownTypes.contains(owner) && name.equals(guarded.getName()) && descriptors.contains(descriptor);
    }

    /** Reads the instructions of one method. */
    private final class Caller extends MethodVisitor {
        private final String caller;
        private boolean calls;
        private boolean hasOtherObject;

        Caller(String caller) {
            super(SpringAsmInfo.ASM_VERSION);
            this.caller = caller;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean overrideCallsSuper = opcode == Opcodes.INVOKESPECIAL && name.equals(caller);
            calls |= !overrideCallsSuper && isGuarded(owner, name, descriptor);
            hasOtherObject |= isOwn(Type.getReturnType(descriptor));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            boolean isBound = Type.getArgumentTypes(descriptor).length > 0;
            for (Object argument : arguments) {
                calls |= isBound
                        && argument instanceof Handle target
                        && isGuarded(target.getOwner(), target.getName(), target.getDesc());
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            hasOtherObject |= isOwn(Type.getType(descriptor));
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            hasOtherObject |= ownTypes.contains(type);
        }

        @Override
        public void visitEnd() {
            if (calls && !hasOtherObject) {
                callers.add(caller);
            }
        }
    }
}
