package io.quorate.testing.spring;

import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ClassUtils;

/**
 * Connects a further application context to the backend of a test, as another instance of the application:
 *
 * <pre>{@code
 * new SpringApplicationBuilder(Shop.class).initializers(new SameEnsemble(context)).run("--server.port=0")
 * }</pre>
 *
 * <p>On PostgreSQL, the new instance shares the test's connection pools. Its Quorate client occupies one more
 * connection.
 */
public final class SameEnsemble implements ApplicationContextInitializer<GenericApplicationContext> {

    private final TestBackend backend;
    private final Map<String, DataSource> dataSources;

    /**
     * Creates an initializer that connects to the same backend as {@code first}. Pass the application context of a test
     * that is annotated with {@link AutoConfigureQuorate}.
     */
    public SameEnsemble(ApplicationContext first) {
        this.backend = first.getBean(TestBackend.class);
        boolean hasJdbc = ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", first.getClassLoader());
        this.dataSources = backend.isPostgres() && hasJdbc ? first.getBeansOfType(DataSource.class) : Map.of();
    }

    @Override
    public void initialize(GenericApplicationContext context) {
        TestBackend.register(context, () -> backend);
        // The instance lacks the containers and properties of the test, so its own pools could lead to production.
        shareDataSources(context.getBeanFactory());
        // Again, because a bean definition of the application replaces a singleton.
        context.addBeanFactoryPostProcessor(this::shareDataSources);
    }

    private void shareDataSources(ConfigurableListableBeanFactory beans) {
        dataSources.forEach((name, pool) -> {
            if (!beans.containsSingleton(name)) {
                // A new object, or the instances would share a transaction on one thread.
                beans.registerSingleton(name, new DelegatingDataSource(pool));
            }
        });
    }
}
