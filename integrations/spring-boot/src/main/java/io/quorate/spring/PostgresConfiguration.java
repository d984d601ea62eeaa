package io.quorate.spring;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresFence;
import io.quorate.postgres.PostgresOptions;
import io.quorate.spi.Backend;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Uses the application's data source as the backend if no other one is named, and offers fenced transactions. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(PostgresBackend.class)
@ConditionalOnSingleCandidate(DataSource.class)
class PostgresConfiguration {

    static final String BACKEND = "quoratePostgresBackend";

    /** Comes after Flyway and Liquibase, which may create the tables. */
    @Bean(name = BACKEND, destroyMethod = "close")
    @ConditionalOnMissingBean({Backend.class, QuorateConnectionDetails.class})
    @Conditional(NoOtherBackend.class)
    @DependsOnDatabaseInitialization
    Backend quoratePostgresBackend(DataSource dataSource, QuorateProperties properties) {
        if (ClassUtils.isPresent(
                "com.zaxxer.hikari.HikariDataSource", getClass().getClassLoader())) {
            HikariPool.requireRoom(dataSource);
        }
        QuorateProperties.Postgres postgres = properties.postgres();
        PostgresOptions.Builder options = PostgresOptions.builder()
                .createSchema(postgres.createSchema())
                .losslessFailover(postgres.losslessFailover());
        try {
            options.schema(postgres.schema());
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "Quorate cannot use this schema: " + e.getMessage(), "Correct quorate.postgres.schema.", e);
        }
        return PostgresBackend.create(dataSource, options.build());
    }

    /** Lazy, so that only an application that uses it fails to start on another backend. */
    @Bean
    @Lazy
    @ConditionalOnClass(name = "org.springframework.jdbc.datasource.DataSourceUtils")
    @ConditionalOnMissingBean
    TransactionFence quorateTransactionFence(Quorate quorate, DataSource dataSource) {
        try {
            return new TransactionFence(PostgresFence.of(quorate), dataSource);
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "The application uses a TransactionFence, but the backend of Quorate is not PostgreSQL.",
                    "Remove quorate.uri, so that Quorate uses the application's database. In a test on"
                            + " another backend, replace the fence with @MockitoBean. In production on another"
                            + " backend, store the lease's token in the rows.",
                    e);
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
            return !StringUtils.hasText(context.getEnvironment().getProperty("quorate.uri"))
                    && MemberSettings.anyName(context.getEnvironment()).isEmpty();
        }
    }
}
