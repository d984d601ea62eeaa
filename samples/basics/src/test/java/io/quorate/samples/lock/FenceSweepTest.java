package io.quorate.samples.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresFence;
import io.quorate.spi.Backend;
import io.quorate.support.Full;
import io.quorate.support.postgres.PostgresServer;
import io.quorate.testing.junit.EveryFault;
import io.quorate.testing.junit.Sweep;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;

/** Sweeps a fenced transaction on a real PostgreSQL, without Spring. */
@Full
final class FenceSweepTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private final DataSource dataSource = SERVER.dataSource();

    @BeforeEach
    void createTable() throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("drop table if exists invoices; create table invoices (number int)");
        }
    }

    @EveryFault
    void invoiceNumbersAreUnique(Sweep sweep) throws Exception {
        try (Backend backend = Sweep.backend(PostgresBackend.create(dataSource));
                Quorate ana = Quorate.open(backend);
                Quorate ben = Quorate.open(backend)) {
            sweep.add("ana", ana, () -> bill(ana, Sweep.marked(ana, DataSource.class, dataSource)));
            sweep.add("ben", ben, () -> bill(ben, Sweep.marked(ben, DataSource.class, dataSource)));
            sweep.run();
        }

        assertThat(SERVER.query("select array_agg(number order by number) from invoices"))
                .isIn("{1}", "{1,2}");
    }

    private static void bill(Quorate quorate, DataSource dataSource) throws InterruptedException, SQLException {
        try (LockLease lease = quorate.lock("billing").acquire();
                Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            PostgresFence.of(quorate).protect(connection, lease);
            statement.execute("insert into invoices select coalesce(max(number), 0) + 1 from invoices");
            connection.commit();
        }
    }
}
