package shop;

import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.postgres.PostgresFence;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Writes invoices in transactions that commit only while the caller holds its lock. */
@ApplicationScoped
public class Invoices {

    @Inject
    DataSource dataSource;

    @Inject
    Quorate quorate;

    @Transactional(rollbackOn = Exception.class)
    public void addNext(Lease lease) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            PostgresFence.of(quorate).protect(connection, lease);
            statement.execute("insert into invoices select coalesce(max(number), 0) + 1 from invoices");
        }
    }
}
