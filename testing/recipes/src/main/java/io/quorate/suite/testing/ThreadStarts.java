package io.quorate.suite.testing;

import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.management.JMException;
import javax.management.ObjectName;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Records the starts of Quorate's threads in this JVM, and refuses them as a system without free threads does. The
 * <i>kind</i> of a thread is its name at the start, without numbers. Thread-safe.
 *
 * <p>An agent makes {@link Thread#start} call this object while it is the default handler of uncaught exceptions, which
 * is a place that the JDK's classes can reach. The agent uses the ASM in Byte Buddy, which AssertJ brings.
 */
final class ThreadStarts implements UncaughtExceptionHandler, Consumer<Thread>, AutoCloseable {
    private final @Nullable UncaughtExceptionHandler former = Thread.getDefaultUncaughtExceptionHandler();
    private final Map<Thread, String> kinds = new ConcurrentHashMap<>();
    private final List<String> refusals = new CopyOnWriteArrayList<>();
    private final List<String> deaths = new CopyOnWriteArrayList<>();
    private volatile Predicate<String> refused = kind -> false;

    /** Loads the agent from a jar that it writes into a directory, and begins to record. */
    void begin(Path directory) throws IOException, JMException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", Agent.class.getName());
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        Path jar = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "jvmtiAgentLoad",
                        new Object[] {new String[] {"\"" + jar + "\""}},
                        new String[] {String[].class.getName()});
        Thread.setDefaultUncaughtExceptionHandler(this);
    }

    void refuse(Predicate<String> kind) {
        refused = kind;
    }

    @Override
    public void accept(Thread thread) {
        // ZooKeeper's client names its own threads after the one that creates them.
        if (thread.getName().contains("quorate-")
                && !thread.getClass().getName().startsWith("org.apache.")) {
            String kind = thread.getName().replaceAll("-(0x)?\\p{XDigit}+\\b", "");
            kinds.put(thread, kind);
            if (refused.test(kind)) {
                refusals.add(kind);
                throw new OutOfMemoryError("unable to create native thread " + thread.getName());
            }
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        deaths.add(thread.getName() + ": " + cause);
    }

    /** Returns the kinds of all threads that were started or refused. */
    Set<String> kinds() {
        return new TreeSet<>(kinds.values());
    }

    /** Returns the kind of each thread that is alive. */
    List<String> alive() {
        return kinds.entrySet().stream()
                .filter(each -> each.getKey().isAlive())
                .map(Map.Entry::getValue)
                .toList();
    }

    boolean isKindOfCurrentThread(String kind) {
        return kind.equals(kinds.get(Thread.currentThread()));
    }

    List<String> refusals() {
        return refusals;
    }

    List<String> deaths() {
        return deaths;
    }

    @Override
    public void close() {
        Thread.setDefaultUncaughtExceptionHandler(former);
    }

    /** Public for the JVM, which calls it. */
    public static final class Agent {
        private Agent() {}

        public static void agentmain(String arguments, Instrumentation instrumentation) throws Exception {
            ClassReader reader = new ClassReader(Thread.class.getName());
            ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
            ClassVisitor methods = new ClassVisitor(Opcodes.ASM9, writer) {
                @Override
                public MethodVisitor visitMethod(
                        int access, String name, String type, String generic, String[] thrown) {
                    MethodVisitor method = super.visitMethod(access, name, type, generic, thrown);
                    return name.equals("start") ? new Prologue(method) : method;
                }
            };
            reader.accept(methods, 0);
            instrumentation.redefineClasses(new ClassDefinition(Thread.class, writer.toByteArray()));
        }
    }

    /** Inserts {@code if (getDefaultUncaughtExceptionHandler() instanceof Consumer starts) starts.accept(this)}. */
    private static final class Prologue extends MethodVisitor {
        private static final String CONSUMER = "java/util/function/Consumer";
        private static final String HANDLER = "java/lang/Thread$UncaughtExceptionHandler";

        Prologue(MethodVisitor method) {
            super(Opcodes.ASM9, method);
        }

        @Override
        public void visitCode() {
            super.visitCode();
            Label end = new Label();
            String getter = "getDefaultUncaughtExceptionHandler";
            visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Thread", getter, "()L" + HANDLER + ";", false);
            visitInsn(Opcodes.DUP);
            visitTypeInsn(Opcodes.INSTANCEOF, CONSUMER);
            visitJumpInsn(Opcodes.IFEQ, end);
            visitInsn(Opcodes.DUP);
            visitVarInsn(Opcodes.ALOAD, 0);
            visitMethodInsn(Opcodes.INVOKEINTERFACE, CONSUMER, "accept", "(Ljava/lang/Object;)V", true);
            visitLabel(end);
            visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {HANDLER});
            visitInsn(Opcodes.POP);
        }
    }
}
