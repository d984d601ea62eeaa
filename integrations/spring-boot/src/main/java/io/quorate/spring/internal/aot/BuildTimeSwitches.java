package io.quorate.spring.internal.aot;

import io.quorate.spring.internal.client.StartException;
import io.quorate.spring.internal.imports.ImportConfiguration;
import java.util.List;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.javapoet.CodeBlock;

/**
 * Fails the startup if one of Quorate's switches, such as {@code quorate.enabled}, or its imports differ from those
 * during Spring's AOT processing. Spring evaluates conditions only at build time, and would ignore the difference.
 */
final class BuildTimeSwitches implements BeanFactoryInitializationAotProcessor {

    private static final List<String> SWITCHES =
            List.of("quorate.enabled", "quorate.discovery.enabled", "quorate.resilience4j.enabled");

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        if (!NativeHints.hasStarter(beans)) {
            return null;
        }
        ConfigurableEnvironment environment = NativeHints.environmentOf(beans);
        CodeBlock.Builder checks = CodeBlock.builder();
        for (String name : SWITCHES) {
            checks.addStatement("$T.requireSame(environment, $S, $L)", getClass(), name, isOn(environment, name));
        }
        if (ImportConfiguration.locations(environment).isEmpty()) {
            checks.addStatement("$T.requireNoImport(environment)", getClass());
        }
        return (generation, code) -> code.addInitializer(generation
                .getGeneratedClasses()
                .addForFeatureComponent("Checks", getClass(), type -> type.addModifiers(Modifier.PUBLIC))
                .getMethods()
                .add(
                        "check",
                        method -> method.addModifiers(Modifier.PUBLIC, Modifier.STATIC)
                                .addParameter(ConfigurableEnvironment.class, "environment")
                                .addCode(checks.build()))
                .toMethodReference());
    }

    private static boolean isOn(Environment environment, String name) {
        return !environment.getProperty(name, "true").equalsIgnoreCase("false");
    }

    /** Called by the generated code, before Spring creates any bean. */
    static void requireSame(Environment environment, String name, boolean atBuildTime) {
        if (isOn(environment, name) != atBuildTime) {
            throw new StartException(
                    name + " is " + !atBuildTime + ", but Spring's AOT processing chose the beans while it was "
                            + atBuildTime + ".",
                    "Set " + name + "=" + atBuildTime + ", or build the application again with the new value.",
                    null);
        }
    }

    /** Called by the generated code if the application was built without the beans for imports. */
    static void requireNoImport(ConfigurableEnvironment environment) {
        List<String> imports = ImportConfiguration.locations(environment);
        if (!imports.isEmpty()) {
            throw new StartException(
                    "The import " + imports.get(0)
                            + " has no effect, because Spring's AOT processing saw no quorate: import.",
                    "Build the application again with this spring.config.import. The build needs no backend.",
                    null);
        }
    }
}
