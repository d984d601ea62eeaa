package io.quorate.spring.internal.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Collects the properties below {@code quorate.member}. The member interprets them itself, so that they mean the same
 * in Spring, in a file and for the command line. As a condition, it matches if this instance is to run a member.
 */
public final class MemberSettings implements Condition {

    private static final Pattern NAME = Pattern.compile("(?i)quorate[._]member[._].*");

    /** Returns the properties with their original names, in the order of their precedence. */
    static Map<String, String> of(Environment environment) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (environment instanceof ConfigurableEnvironment all) {
            all.getPropertySources().stream()
                    .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                            ? Stream.of(listed.getPropertyNames())
                            : Stream.empty())
                    .filter(NAME.asMatchPredicate().or("HOSTNAME"::equals))
                    .forEach(name -> settings.put(name, environment.getProperty(name, "")));
        }
        return settings;
    }

    /** Returns the name of a property that asks for a member. A timeout alone does not. */
    public static Optional<String> anyName(Environment environment) {
        return of(environment).entrySet().stream()
                .filter(setting -> !setting.getValue().isBlank())
                .map(Map.Entry::getKey)
                .filter(name -> NAME.matcher(name).matches() && !name.matches("(?i).*timeout"))
                .findFirst();
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return anyName(context.getEnvironment()).isPresent();
    }
}
