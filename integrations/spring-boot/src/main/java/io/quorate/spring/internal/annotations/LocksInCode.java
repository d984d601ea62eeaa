package io.quorate.spring.internal.annotations;

import io.quorate.Quorate;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.spring.internal.bytecode.Bytecode;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Searches the beans into which Spring has injected the client for the use of a lock. It reads the class file of each
 * bean, its superclasses and their nested classes. It skips a file that it cannot read, as in a native image.
 */
final class LocksInCode extends MethodVisitor {

    private static final Pattern LOCK_METHODS = Pattern.compile(
            "io/quorate/(Quorate\\.(lock|multiLock|readWriteLock)|lock/Distributed(ReadWrite)?Lock\\.\\w+)");

    /** A status page may name a lock without taking it. */
    private static final Pattern TAKING_METHODS =
            Pattern.compile("io/quorate/l(ock|ease)/[\\w$]+\\.(run|call|tryRun|acquire|tryAcquire|asJava\\w*Lock)");

    /** The JDK, and the adapters whose beans exist even if the application takes no lock. */
    private static final Pattern SKIPPED =
            Pattern.compile("(java|io\\.quorate\\.(shedlock|spring\\.integration))\\..*");

    private final Set<Class<?>> searched = new HashSet<>();
    private boolean namesLock;
    private boolean takesLease;

    private LocksInCode() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    /** Returns whether such a bean is a lock or uses one. Creates no bean. */
    static boolean existIn(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(Quorate.class, false, false))
                .flatMap(client -> Stream.of(beans.getDependentBeans(client)))
                .filter(beans::containsBean)
                .map(name -> AutoProxyUtils.determineTargetClass(beans, name))
                .filter(Objects::nonNull)
                .map(ClassUtils::getUserClass)
                .anyMatch(LocksInCode::takesLock);
    }

    private static boolean takesLock(Class<?> type) {
        if (DistributedLock.class.isAssignableFrom(type) || DistributedReadWriteLock.class.isAssignableFrom(type)) {
            return true;
        }
        LocksInCode code = new LocksInCode();
        code.search(type);
        return code.namesLock && code.takesLease;
    }

    private void search(@Nullable Class<?> type) {
        if (type == null || SKIPPED.matcher(type.getName()).matches() || !searched.add(type)) {
            return;
        }
        search(type.getSuperclass());
        try {
            Bytecode file = new Bytecode(type);
            file.visit(any -> true, this);
            for (String nested : file.nestedClasses()) {
                search(ClassUtils.resolveClassName(nested, type.getClassLoader()));
            }
        } catch (RuntimeException | LinkageError unreadable) {
            // StaleEntityCheck still sees the lock when a thread takes it.
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        note(owner, name);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
        for (Object constant : constants) {
            if (constant instanceof Handle target) {
                note(target.getOwner(), target.getName());
            }
        }
    }

    private void note(String owner, String method) {
        namesLock |= LOCK_METHODS.matcher(owner + "." + method).matches();
        takesLease |= TAKING_METHODS.matcher(owner + "." + method).matches();
    }
}
