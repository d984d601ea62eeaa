package shop;

import io.micronaut.context.annotation.Bean;
import io.micronaut.context.annotation.Context;
import io.micronaut.context.annotation.Factory;
import io.micronaut.data.connection.jdbc.advice.DelegatingDataSource;
import io.quorate.Quorate;
import io.quorate.postgres.PostgresBackend;
import io.quorate.spi.Backend;
import jakarta.inject.Singleton;
import javax.sql.DataSource;

/** Opens the client at startup, and closes it at shutdown. */
@Factory
public class QuorateFactory {

    @Singleton
    @Bean(preDestroy = "close")
    Backend backend(DataSource dataSource) {
        return PostgresBackend.create(DelegatingDataSource.unwrapDataSource(dataSource));
    }

    @Context
    @Bean(preDestroy = "close")
    Quorate quorate(Backend backend) throws InterruptedException {
        return Quorate.open(backend);
    }
}
