package shop;

import io.quorate.Quorate;
import io.quorate.postgres.PostgresBackend;
import io.quorate.spi.Backend;
import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import javax.sql.DataSource;

/** Opens the client at startup, and closes it at shutdown. */
@ApplicationScoped
public class QuorateProducer {

    @Produces
    @Resource(lookup = "java:/jdbc/shop")
    DataSource dataSource;

    @Produces
    @Singleton
    Backend backend() {
        return PostgresBackend.create(dataSource);
    }

    @Produces
    @Singleton
    Quorate quorate(Backend backend) throws InterruptedException {
        return Quorate.open(backend);
    }

    void open(@Observes Startup event, Quorate quorate) {
        // The parameter makes the server open the client now, and not at its first use.
    }

    void close(@Observes Shutdown event, Quorate quorate, Backend backend) {
        quorate.close();
        backend.close();
    }
}
