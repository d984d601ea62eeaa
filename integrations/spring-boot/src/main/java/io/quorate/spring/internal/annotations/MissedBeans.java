package io.quorate.spring.internal.annotations;

import static java.util.Objects.requireNonNull;

import io.quorate.spring.internal.bytecode.Bytecode;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Finds the annotated beans that the post-processor {@link AnnotatedMethods} has not seen, so that no annotation is
 * ignored. Spring calls it once all singletons exist.
 *
 * <p>It creates lazy singletons, checks the methods of beans in other scopes, and refuses a bean that was created too
 * early to get a proxy.
 */
final class MissedBeans implements BeanFactoryPostProcessor, SmartInitializingSingleton {

    /** The beans that a ready-made object has replaced, as {@code @MockitoBean} does. */
    private final Set<String> replaced = new HashSet<>();

    private @Nullable ConfigurableListableBeanFactory factory;

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        factory = beans;
        // A singleton that exists this early was registered ready-made, unless it is a post-processor or one needs it.
        for (String name : beans.getSingletonNames()) {
            if (beans.containsBeanDefinition(name)
                    && beans.getDependentBeans(name).length == 0
                    && !(beans.getSingleton(name) instanceof BeanFactoryPostProcessor)) {
                replaced.add(name);
            }
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        ConfigurableListableBeanFactory beans = requireNonNull(factory);
        AnnotatedMethods methods = beans.getBean(AnnotatedMethods.class);
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Object existing = beans.getSingleton(name);
            if (existing != null) {
                // Adds the check of leases to a transaction manager that the post-processor has missed.
                methods.calls().connect(existing, name);
            }
            Class<?> type = beans.getType(name, false);
            if (type != null
                    && !replaced.contains(name)
                    && !methods.hasProcessed(name)
                    && !ScopedObject.class.isAssignableFrom(type)) {
                Class<?> declared = ClassUtils.getUserClass(type);
                methods.ofLoadable(declared).forEach(method -> check(beans, methods, name, declared, method));
            }
            if (createsAnnotatedBean(beans, methods, name)) {
                beans.getBean(name);
            }
        }
    }

    /**
     * Returns whether the {@code @Bean} method of a lazy singleton creates an object with annotated methods. The
     * method's return type may be an interface that does not show them.
     */
    private static boolean createsAnnotatedBean(
            ConfigurableListableBeanFactory beans, AnnotatedMethods methods, String name) {
        Method factory = !beans.containsSingleton(name)
                        && beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                        && definition.isSingleton()
                ? definition.getResolvedFactoryMethod()
                : null;
        if (factory == null || factory.getDeclaringClass().getName().startsWith("org.springframework.")) {
            return false;
        }
        try {
            ClassLoader loader = factory.getDeclaringClass().getClassLoader();
            return classesCreatedBy(factory).stream()
                    .filter(created -> ClassUtils.isPresent(created, loader))
                    .map(created -> ClassUtils.resolveClassName(created, loader))
                    .filter(factory.getReturnType()::isAssignableFrom)
                    .anyMatch(created -> !methods.ofLoadable(created).isEmpty());
        } catch (RuntimeException | LinkageError unreadable) {
            return false;
        }
    }

    private static Set<String> classesCreatedBy(Method factory) {
        Set<String> created = new HashSet<>();
        MethodVisitor collector = new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public void visitTypeInsn(int opcode, String type) {
                if (opcode == Opcodes.NEW) {
                    created.add(ClassUtils.convertResourcePathToClassName(type));
                }
            }
        };
        new Bytecode(factory.getDeclaringClass()).visit(Bytecode.signature(factory)::equals, collector);
        return created;
    }

    private static void check(
            ConfigurableListableBeanFactory beans,
            AnnotatedMethods methods,
            String name,
            Class<?> type,
            Method method) {
        if (!beans.isSingleton(name)) {
            methods.prepare(name, type, method);
            return;
        }
        // Creates a lazy bean. Otherwise its jobs would not run, and its leadership would have no candidate.
        Object bean = beans.getBean(name);
        MethodRules.explain(
                method,
                () -> MethodRules.refuse(
                        type.isInstance(bean) && !methods.hasProcessed(name),
                        "the bean '" + name + "' was created too early for a proxy, or registered by hand;"
                                + " let post-processors get it through an ObjectProvider"));
    }
}
