package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresFence;
import io.quorate.spi.Backend;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Writes an invoice in a transaction that a lock protects. The lock and the invoices are in the same PostgreSQL. */
public final class FencedTransaction {

    private FencedTransaction() {}

    /**
     * Creates the table {@code invoices} if it is missing, and adds a row.
     *
     * @param args the JDBC URL of a database, such as {@code jdbc:postgresql://localhost/shop?user=app}
     */
    public static void main(String[] args) throws InterruptedException, SQLException {
        if (args.length != 1) {
            throw new IllegalArgumentException("pass a JDBC URL, such as jdbc:postgresql://localhost/shop?user=app");
        }
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setUrl(args[0]);
        try (Backend backend = PostgresBackend.create(dataSource);
                Quorate quorate = Quorate.open(backend)) {
            bill(quorate, dataSource);
        }
    }

    private static void bill(Quorate quorate, DataSource dataSource) throws InterruptedException, SQLException {
        PostgresFence fence = PostgresFence.of(quorate);
        try (LockLease lease = quorate.lock("billing").acquire();
                Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            fence.protect(connection, lease);
            statement.execute("create table if not exists invoices (number int)");
            statement.execute("insert into invoices select coalesce(max(number), 0) + 1 from invoices");
            connection.commit(); // refused if the lease has ended
        }
        System.out.println("The invoice was written under the lock");
    }
}
