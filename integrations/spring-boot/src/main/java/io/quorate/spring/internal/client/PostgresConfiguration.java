package io.quorate.spring.internal.client;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresOptions;
import io.quorate.spi.Backend;
import io.quorate.spring.QuorateConnectionDetails;
import io.quorate.spring.QuorateDataSource;
import io.quorate.spring.internal.client.QuorateProperties.Start;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Uses the application's data source as the backend if no other one is named. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(PostgresBackend.class)
public class PostgresConfiguration {

    public static final String BACKEND = "quoratePostgresBackend";

    /** Comes after Flyway and Liquibase, which may create the tables. */
    @Bean(name = BACKEND, destroyMethod = "close")
    @ConditionalOnMissingBean({Backend.class, QuorateConnectionDetails.class})
    @Conditional(NoOtherBackend.class)
    @DependsOnDatabaseInitialization
    Backend quoratePostgresBackend(
            @QuorateDataSource ObjectProvider<DataSource> marked,
            ObjectProvider<DataSource> all,
            QuorateProperties properties,
            ApplicationContext context) {
        if (namesOtherBackend(context.getEnvironment())) {
            throw new StartException(
                    "quorate.uri or quorate.member is set, but the application was built ahead of time"
                            + " for its data source.",
                    "Remove the property, or set it during the build, too.",
                    null);
        }
        DataSource dataSource = choose(marked, all);
        if (context.getEnvironment().containsProperty("spring.datasource.url")
                && context.getBeanNamesForType(DataSource.class).length == 1
                && marked.getIfAvailable() != null
                && dataSource.equals(all.getIfUnique())) {
            throw new StartException(
                    "The @QuorateDataSource bean replaces the data source that Spring Boot creates for"
                            + " spring.datasource.url, so the application would keep its data in Quorate's database.",
                    "Declare it with @Bean(defaultCandidate = false). If both should share one data source, remove"
                            + " @QuorateDataSource.",
                    null);
        }
        Backend backend = PostgresBackend.create(dataSource, optionsOf(properties.postgres()));
        // A pool may wait forever for a silent server. The backend has a timeout, and a lazy start does not wait.
        boolean trustsUrl = backend.address().startsWith("postgresql://");
        Optional<OtherDatabase> other = trustsUrl ? Optional.empty() : OtherDatabase.of(dataSource);
        if (other.isPresent()) {
            backend.close();
            // Not PostgreSQL. An in-memory database gets an in-memory backend, and any other fails the startup.
            return other.get().substitute(context.getClassLoader());
        }

        if (ClassUtils.isPresent(
                "com.zaxxer.hikari.HikariDataSource", getClass().getClassLoader())) {
            HikariPool.requireRoom(dataSource);
        }
        return backend;
    }

    private static DataSource choose(ObjectProvider<DataSource> marked, ObjectProvider<DataSource> all) {
        try {
            return marked.getIfAvailable(all::getObject);
        } catch (NoUniqueBeanDefinitionException e) {
            throw new StartException(
                    "Quorate cannot choose among the data sources " + e.getBeanNamesFound() + ".",
                    "Mark exactly one of them with @QuorateDataSource.",
                    null);
        } catch (NoSuchBeanDefinitionException e) {
            throw BackendChoice.missing();
        }
    }

    public static PostgresOptions optionsOf(QuorateProperties.Postgres postgres) {
        PostgresOptions.Builder options = PostgresOptions.builder()
                .createSchema(postgres.createSchema())
                .losslessFailover(postgres.losslessFailover())
                .flushLocks(postgres.flushLocks());
        try {
            options.schema(postgres.schema());
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "Quorate cannot use this schema: " + e.getMessage(), "Correct quorate.postgres.schema.", e);
        }
        try {
            return options.build();
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "Quorate cannot use these settings: " + e.getMessage(),
                    "Remove quorate.postgres.flush-locks or quorate.postgres.lossless-failover.",
                    e);
        }
    }

    private static boolean namesOtherBackend(Environment environment) {
        return StringUtils.hasText(environment.getProperty("quorate.uri"))
                || MemberSettings.anyName(environment).isPresent();
    }

    /** Connects an {@code EarlyRead}. A class of its own, because Spring JDBC is optional. */
    public static final class WithoutBeans {

        /** Creates no schema, because Flyway or Liquibase may do so, or the application may use another backend. */
        public static Backend backend(String url, Properties driverProperties, QuorateProperties properties)
                throws SQLException {
            DriverManagerDataSource dataSource = new DriverManagerDataSource(url, driverProperties);
            if (properties.start() == Start.WAIT) {
                // Fails at once, as a pool does. A test may get its database from a bean.
                dataSource.getConnection().close();
            }
            QuorateProperties.Postgres postgres = properties.postgres();
            return PostgresBackend.create(
                    dataSource,
                    optionsOf(new QuorateProperties.Postgres(
                            postgres.schema(), false, postgres.losslessFailover(), postgres.flushLocks())));
        }
    }

    /** A class of its own, because the application may have another pool. */
    private static final class HikariPool {
        static void requireRoom(DataSource dataSource) {
            // Before the pool has started, the default size is negative.
            if (dataSource instanceof HikariDataSource pool
                    && pool.getMaximumPoolSize() > 0
                    && pool.getMaximumPoolSize() <= 2) {
                throw new StartException(
                        "Quorate keeps two connections of the pool, so none would be left for the application.",
                        "Raise spring.datasource.hikari.maximum-pool-size by two.",
                        null);
            }
        }
    }

    /** Matches if the properties name neither a URI nor a member. */
    static final class NoOtherBackend implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !namesOtherBackend(context.getEnvironment());
        }
    }
}
