package io.quorate.spring.internal.trial;

import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.util.ClassUtils;

/**
 * Tells the properties classes of starters from those of the application. A starter usually copies its properties into
 * other objects at startup, so a change needs a restart although the class has setters.
 *
 * @param application the application's packages; empty if it uses no auto-configuration
 * @param autoConfigurations the packages of all auto-configurations on the class path
 */
record Starters(List<String> application, List<String> autoConfigurations) {

    private static final Set<String> SHARED = Set.of("com.github", "io.github", "org.apache", "io.quorate");

    static Starters of(ConfigurableListableBeanFactory beans) {
        return new Starters(
                AutoConfigurationPackages.has(beans) ? AutoConfigurationPackages.get(beans) : List.of(),
                ImportCandidates.load(AutoConfiguration.class, beans.getBeanClassLoader()).getCandidates().stream()
                        .map(ClassUtils::getPackageName)
                        .distinct()
                        .toList());
    }

    /**
     * Returns whether a class may be a starter's. It then lies outside the application's packages, and either belongs
     * to another organization or lies in the package of an auto-configuration.
     */
    boolean mayOwn(Class<?> type) {
        if (application.isEmpty() || application.stream().anyMatch(base -> isIn(base, type))) {
            return false;
        }
        return application.stream().map(CodeOrigin::organizationOf).noneMatch(base -> isIn(base, type))
                || autoConfigurations.stream().anyMatch(base -> isIn(base, type));
    }

    /**
     * Returns whether a class belongs to a module of the application, whatever its jar. Outside the application's
     * packages, that needs an organization that the application does not share with others.
     */
    boolean isInApplication(Class<?> type) {
        return application.stream().anyMatch(base -> isIn(base, type))
                || (!mayOwn(type) && !SHARED.contains(CodeOrigin.organizationOf(type.getPackageName())));
    }

    private static boolean isIn(String base, Class<?> type) {
        return base.isEmpty() || type.getName().startsWith(base + ".");
    }
}
