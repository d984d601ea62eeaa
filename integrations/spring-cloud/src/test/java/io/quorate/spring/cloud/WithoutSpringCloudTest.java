package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Uses a class loader of its own, because a filtering one would still let the starter link to the hidden classes. */
final class WithoutSpringCloudTest {

    @ParameterizedTest
    @ValueSource(strings = {"spring-cloud-.*|reactor-.*", "spring-cloud-context.*|reactor-.*"})
    void starterWorksWithoutOptionalJars(String missing) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File file = new File(entry);
            if (!file.getName().matches(missing)) {
                jars.add(file.toURI().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(loader.getResource("org/springframework/cloud/context/")).isNull();
            ((Runnable) BeanUtils.instantiateClass(loader.loadClass(Application.class.getName()))).run();
        }
    }

    static final class Application implements Runnable {

        @Override
        public void run() {
            ClassLoader loader = getClass().getClassLoader();
            Class<?>[] starter = ImportCandidates.load(AutoConfiguration.class, loader).getCandidates().stream()
                    .filter(name -> name.startsWith("io.quorate."))
                    .map(name -> ClassUtils.resolveClassName(name, loader))
                    .toArray(Class<?>[]::new);
            ClassLoader previous = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            try {
                new ApplicationContextRunner()
                        .withConfiguration(AutoConfigurations.of(starter))
                        .withPropertyValues(
                                "quorate.uri=embedded:", "quorate.breakers.defaults.minimum-number-of-calls=9")
                        .run(context -> assertThat(context.getBean(Quorate.class)
                                        .circuitBreaker("bank")
                                        .options()
                                        .minimumNumberOfCalls())
                                .isEqualTo(9));
            } finally {
                Thread.currentThread().setContextClassLoader(previous);
            }
        }
    }
}
