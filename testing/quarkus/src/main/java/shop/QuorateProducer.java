package shop;

import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import io.quorate.Quorate;
import io.quorate.postgres.PostgresBackend;
import io.quorate.spi.Backend;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import javax.sql.DataSource;

/** Opens the client at startup, and closes it at shutdown. */
@ApplicationScoped
public class QuorateProducer {

    @Produces
    @Singleton
    Backend backend(DataSource dataSource) {
        return PostgresBackend.create(dataSource);
    }

    @Produces
    @Singleton
    @Startup
    Quorate quorate(Backend backend) throws InterruptedException {
        return Quorate.open(backend);
    }

    void close(@Observes ShutdownEvent event, Quorate quorate, Backend backend) {
        quorate.close();
        backend.close();
    }
}
