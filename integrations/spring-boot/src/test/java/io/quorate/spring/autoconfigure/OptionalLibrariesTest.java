package io.quorate.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.support.Gate;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/**
 * Loads the starter again without some jars. Spring's {@code FilteredClassLoader} would hide them only from conditions.
 */
final class OptionalLibrariesTest {

    static class Orders {
        @Locked("a")
        CompletableFuture<String> pay() {
            return CompletableFuture.completedFuture("paid");
        }

        @LeaderOnly("a")
        CompletableFuture<Void> remind() {
            return CompletableFuture.completedFuture(null);
        }
    }

    static class ReactiveOrders {
        @Locked("a")
        Mono<String> ship() {
            return Mono.just(" and shipped");
        }
    }

    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    static class Application implements Supplier<String> {
        @Override
        public String get() {
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                boolean hasReactor = ClassUtils.isPresent("reactor.core.publisher.Mono", null);
                TestPropertyValues.of("quorate.uri=embedded:").applyTo(context);
                context.register(Application.class, Orders.class);
                if (hasReactor) {
                    context.register(ReactiveOrders.class);
                }
                context.refresh();
                context.getBean(Orders.class).remind().join();
                return context.getBean(Orders.class).pay().join()
                        + (hasReactor
                                ? context.getBean(ReactiveOrders.class).ship().block()
                                : "");
            }
        }
    }

    @Gate
    @ParameterizedTest
    @CsvSource({"kotlin|react|spring-webflux, paid", "kotlin|spring-(tx|jdbc|orm|webflux), paid and shipped"})
    void annotationsWorkWithoutOptionalLibraries(String missing, String expected) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File jar = new File(entry);
            if (!entry.isEmpty() && !jar.getName().matches("(" + missing + ").*")) {
                jars.add(jar.toURI().toURL());
            }
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThatThrownBy(() -> loader.loadClass("kotlin.Unit")).isInstanceOf(ClassNotFoundException.class);
            Object application = ReflectionUtils.accessibleConstructor(loader.loadClass(Application.class.getName()))
                    .newInstance();
            assertThat(((Supplier<?>) application).get()).isEqualTo(expected);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
