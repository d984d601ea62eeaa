package io.quorate.spring.internal.trial;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The fields and methods that the code of one method refers to, according to its class file.
 *
 * @param unmodifiable the names of the fields to which it assigns an unmodifiable collection or map
 */
record MethodCode(List<Reference> reads, List<Reference> writes, List<Reference> calls, List<String> unmodifiable) {

    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map)\\.(of|ofEntries|copyOf)|Collections\\.(unmodifiable|empty|singleton).*)");

    /** A field or a method. Resolving it initializes no class. */
    record Reference(String owner, String name, String descriptor, boolean isStatic) {

        Optional<Field> field(Class<?> user) {
            return find(user, type -> Optional.ofNullable(ReflectionUtils.findField(type, name)));
        }

        /** Returns the method that the compiler has seen. A subclass may override it. */
        Optional<Executable> method(Class<?> user) {
            return find(user, this::methodIn);
        }

        Optional<Executable> methodIn(Class<?> type) {
            return membersOf(type)
                    .filter(each -> signatureOf(each).equals(name + descriptor))
                    .findFirst();
        }

        private <T> Optional<T> find(Class<?> user, Function<Class<?>, Optional<T>> search) {
            try {
                return search.apply(ClassUtils.forName(owner.replace('/', '.'), user.getClassLoader()));
            } catch (ClassNotFoundException | IllegalStateException | LinkageError e) {
                // The class refers to an optional library that is absent.
                return Optional.empty();
            }
        }
    }

    /** Returns the constructors and methods of a class, and then those of its superclasses. */
    static Stream<Executable> membersOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> each != null && each != Object.class, Class::getSuperclass)
                .flatMap(each ->
                        Stream.concat(Stream.of(each.getDeclaredConstructors()), Stream.of(each.getDeclaredMethods())));
    }

    static String signatureOf(Executable member) {
        Type[] parameters =
                Stream.of(member.getParameterTypes()).map(Type::getType).toArray(Type[]::new);
        return member instanceof Method method
                ? method.getName() + Type.getMethodDescriptor(method)
                : "<init>" + Type.getMethodDescriptor(Type.VOID_TYPE, parameters);
    }

    /** Returns the methods of a class by their signatures. It has none without a readable class file. */
    static Map<String, MethodCode> readAll(Class<?> type) {
        Map<String, MethodCode> methods = new HashMap<>();
        ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] thrown) {
                MethodCode code =
                        new MethodCode(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
                methods.put(name + descriptor, code);
                return code.recorder();
            }
        };
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file != null) {
                new ClassReader(file).accept(visitor, ClassReader.SKIP_DEBUG);
            }
            return methods;
        } catch (IOException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    private MethodVisitor recorder() {
        return new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            /** The method that the code has called since it last used a field. */
            private String lastCall = "";

            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                boolean isWrite = opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC;
                boolean isStatic = opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC;
                (isWrite ? writes : reads).add(new Reference(owner, name, descriptor, isStatic));
                if (isWrite && UNMODIFIABLE.matcher(lastCall).matches()) {
                    unmodifiable.add(name);
                }
                lastCall = "";
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                lastCall = owner + "." + name;
                calls.add(new Reference(owner, name, descriptor, opcode == Opcodes.INVOKESTATIC));
            }

            /** A lambda or a method reference counts as a call. */
            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                for (Object argument : arguments) {
                    if (argument instanceof Handle target && target.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                        boolean isStatic = target.getTag() == Opcodes.H_INVOKESTATIC;
                        calls.add(new Reference(target.getOwner(), target.getName(), target.getDesc(), isStatic));
                    }
                }
            }
        };
    }
}
