package io.quorate.spring.internal.aot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.postgres.PostgresFence;
import io.quorate.spring.internal.client.QuorateProperties;
import io.quorate.support.Full;
import java.net.PortUnreachableException;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.FieldHint;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeHint;
import org.springframework.aot.hint.TypeReference;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.javapoet.ClassName;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.yaml.snakeyaml.Yaml;

/** Checks the hints that Spring's AOT processing collects for {@link AotShop}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Full
final class NativeHintsTest {

    private final RuntimeHints hints = new RuntimeHints();
    private final InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();

    @BeforeAll
    void process() throws ReflectiveOperationException {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(
                            "spring.cloud.refresh.enabled=false",
                            "quorate.breakers.instances.bank.record-exceptions[0]="
                                    + PortUnreachableException.class.getName())
                    .applyTo(context);
            context.register(AotShop.class);
            DefaultGenerationContext generation = generationContext();
            new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
        }
    }

    /** The class that generates names differs between Spring 6 and 7. */
    private DefaultGenerationContext generationContext() throws ReflectiveOperationException {
        Class<?> names = DefaultGenerationContext.class.getConstructors()[0].getParameterTypes()[0];
        Object generator = names.getConstructor(ClassName.class).newInstance(ClassName.get(AotShop.class));
        return DefaultGenerationContext.class
                .getConstructor(names, GeneratedFiles.class, RuntimeHints.class)
                .newInstance(generator, files, hints);
    }

    private void assertCallable(Class<?> type, String name) {
        // The predicates for methods differ between Spring 6 and 7.
        boolean byName = Stream.ofNullable(hints.reflection().getTypeHint(type))
                .flatMap(hint -> Stream.concat(hint.methods(), hint.constructors()))
                .anyMatch(hint -> hint.getName().equals(name) && hint.getMode() == ExecutableMode.INVOKE);
        MemberCategory all = name.equals("<init>")
                ? MemberCategory.INVOKE_DECLARED_CONSTRUCTORS
                : MemberCategory.INVOKE_DECLARED_METHODS;
        assertThat(byName || reflection().onType(type).withMemberCategory(all).test(hints))
                .as(type + "." + name)
                .isTrue();
    }

    @Test
    void recordsOfWatchersInBeansAndFieldsAreFound() {
        for (Class<?> type : List.of(AotShop.Prices.class, AotShop.Discount.class, AotShop.Limits.class)) {
            assertCallable(type, "<init>");
            Stream.of(type.getRecordComponents()).forEach(component -> assertCallable(type, component.getName()));
        }
    }

    @Test
    void proxyJobAndInheritedFallbackAreCallable() {
        assertThat(hints)
                .matches(reflection().onType(TypeReference.of(AotShop.Orders.class.getName() + "$$SpringCGLIB$$0")));
        assertCallable(AotShop.Reports.class, "report");
        assertCallable(ZoneId.class, "of");
        assertCallable(AotShop.Fallbacks.class, "later");
    }

    @Test
    void annotationBehindAnInterfaceStaysVisible() {
        assertCallable(AotShop.Hidden.class, "run");
    }

    @Test
    void propertiesOfALocksArgumentsAreCallable() {
        assertCallable(AotShop.Order.class, "customer");
        assertCallable(AotShop.Customer.class, "getName");
    }

    @Test
    void gettersOfManagersAndPoolsAreCallable() {
        for (Class<?> type : List.of(JpaTransactionManager.class, HikariDataSource.class)) {
            assertThat(hints)
                    .matches(reflection().onType(type).withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS));
        }
    }

    @Test
    void cacheOfTheBinderIsAccessible() {
        assertThat(Stream.ofNullable(hints.reflection().getTypeHint(Binder.class))
                        .flatMap(TypeHint::fields))
                .extracting(FieldHint::getName)
                .contains("cache");
    }

    @Test
    void classesThatAreLoadedByNameArePresent() {
        assertThat(List.<Class<?>>of(
                        PostgresFence.class, ConnectionHolder.class, Yaml.class, PortUnreachableException.class))
                .allMatch(type -> reflection().onType(type).test(hints));
    }

    @Test
    void classFileOfAPropertiesClassIsReadable() {
        String file = AotShop.Settings.class.getName().replace('.', '/') + ".class";

        assertThat(hints).matches(RuntimeHintsPredicates.resource().forResource(file));
    }

    @Test
    void propertiesOfTheStarterCanBeBound() throws Exception {
        Stream.of(QuorateProperties.class, Class.forName("io.quorate.spring.breaker.BreakerProperties"))
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .filter(Class::isRecord)
                .forEach(type -> assertCallable(type, "<init>"));
    }

    @Test
    void importThatTheBuildDidNotSeeFailsTheStartup() throws Exception {
        assertThat(files.getGeneratedFileContent(
                        GeneratedFiles.Kind.SOURCE, "io/quorate/spring/internal/aot/BuildTimeSwitches__Checks.java"))
                .contains("requireNoImport(environment)");
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of("spring.config.import=optional:quorate:shop?prefix=shop")
                .applyTo(environment);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);

        assertThatThrownBy(() -> BuildTimeSwitches.requireNoImport(environment)).hasMessageContaining("has no effect");
    }
}
