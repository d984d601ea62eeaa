package io.quorate.spring.internal.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Reads a class file for all parts of the starter. Each method throws a {@link RuntimeException} if the file is
 * missing, as in a native image, or if Spring's ASM cannot parse it.
 */
public final class Bytecode {

    private final ClassReader reader;

    public Bytecode(byte[] file) {
        reader = new ClassReader(file);
    }

    public Bytecode(Class<?> type) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file == null) {
                throw new IOException(type.getName() + " has no class file");
            }
            reader = new ClassReader(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name and the descriptor of a method or constructor, which identify it within its class. */
    public static String signature(Executable code) {
        return code instanceof Method method
                ? method.getName() + Type.getMethodDescriptor(method)
                : "<init>" + Type.getConstructorDescriptor((Constructor<?>) code);
    }

    /** Returns the name of the class, as {@link Class#getName} does. */
    public String className() {
        return reader.getClassName().replace('/', '.');
    }

    /** Returns the names of the classes that this class declares, including local and anonymous ones. */
    public List<String> nestedClasses() {
        List<String> names = new ArrayList<>();
        String prefix = reader.getClassName() + "$";
        reader.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public void visitInnerClass(
                            String name, @Nullable String outer, @Nullable String simple, int access) {
                        if (name.startsWith(prefix)) {
                            names.add(name.replace('/', '.'));
                        }
                    }
                },
                ClassReader.SKIP_CODE);
        return names;
    }

    /** Passes the instructions of the methods with a matching {@link #signature} to a visitor. */
    public void visit(Predicate<String> signatures, MethodVisitor visitor) {
        reader.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public @Nullable MethodVisitor visitMethod(
                            int access,
                            String name,
                            String descriptor,
                            @Nullable String generics,
                            String @Nullable [] thrown) {
                        return signatures.test(name + descriptor) ? visitor : null;
                    }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    }
}
