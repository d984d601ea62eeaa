package io.quorate.spring.internal.aot;

import io.quorate.spring.internal.client.StartException;
import io.quorate.spring.internal.imports.ImportConfiguration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.javapoet.CodeBlock;

/**
 * Fails the startup if a property asks for other beans than Spring's AOT processing has chosen. Spring evaluates
 * conditions only at build time, and would ignore such a property.
 */
final class BuildTimeSwitches implements BeanFactoryInitializationAotProcessor {

    /** Spring Cloud requires {@code false} during the build, and has no refresh afterwards. */
    private static final String REFRESH = "spring.cloud.refresh.enabled";

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        if (!NativeHints.hasStarter(beans)) {
            return null;
        }
        ConfigurableEnvironment environment = NativeHints.environmentOf(beans);
        CodeBlock.Builder checks = CodeBlock.builder();
        defaults(new ClassFiles(beans.getBeanClassLoader()))
                .forEach((name, byDefault) -> checks.addStatement(
                        "$T.requireSame(environment, $S, $L, $L)",
                        getClass(),
                        name,
                        byDefault,
                        isOn(environment, name, byDefault)));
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

    /** Returns the properties that the conditions of the starters read, each with its default. */
    private static Map<String, Boolean> defaults(ClassFiles classes) {
        Map<String, Boolean> defaults = new TreeMap<>();
        classes.declarationsOfStarters().stream()
                .map(AnnotatedTypeMetadata::getAnnotations)
                .flatMap(all -> Stream.<MergedAnnotation<?>>concat(
                        all.stream(ConditionalOnProperty.class), all.stream(ConditionalOnBooleanProperty.class)))
                .forEach(condition -> {
                    String prefix = condition.getString("prefix");
                    Stream.of("name", "value")
                            .flatMap(attribute -> Stream.of(condition.getStringArray(attribute)))
                            .map(name -> prefix.isEmpty() ? name : prefix + "." + name)
                            .forEach(name -> defaults.put(name, condition.getBoolean("matchIfMissing")));
                });
        defaults.remove(REFRESH);
        return defaults;
    }

    private static boolean isOn(Environment environment, String name, boolean byDefault) {
        return !environment.getProperty(name, String.valueOf(byDefault)).equalsIgnoreCase("false");
    }

    /** Called by the generated code, before Spring creates any bean. */
    static void requireSame(Environment environment, String name, boolean byDefault, boolean atBuildTime) {
        if (isOn(environment, name, byDefault) != atBuildTime) {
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
