package io.quorate.samples.lock;

import io.quorate.Commit;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.samples.support.Timeline;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Protects rows of any SQL database with a lock's fencing token, on any backend. Ana is evicted between her read and
 * her write, Ben continues, and the database refuses Ana's late write.
 */
public final class FencedRows {

    private FencedRows() {}

    /**
     * Runs the story.
     *
     * @param args the URI of a backend and the JDBC URL of an empty database, or nothing to start both in memory
     */
    public static void main(String[] args) throws InterruptedException, SQLException {
        run(args.length == 2 ? args[0] : "embedded:", args.length == 2 ? args[1] : "jdbc:h2:mem:bank");
    }

    static Timeline run(String uri, String jdbcUrl) throws InterruptedException, SQLException {
        Timeline timeline = new Timeline();
        try (Quorate quorate = Quorate.open(uri);
                Connection ana = DriverManager.getConnection(jdbcUrl);
                Connection ben = DriverManager.getConnection(jdbcUrl);
                Statement setUp = ana.createStatement()) {
            setUp.execute(
                    "create table accounts (id int primary key, balance bigint, token bigint default 0 not null)");
            setUp.execute("insert into accounts (id, balance) values (1, 100)");

            LockLease stale = quorate.lock("accounts/1").acquire();
            long readByAna = claimAndRead(ana, 1, stale);
            timeline.tell("ana", "reads %d under token %d, and is paused and evicted", readByAna, stale.token());
            quorate.commit(Commit.builder().delete(stale.guard().key()).build());

            try (LockLease lease = quorate.lock("accounts/1").acquire()) {
                long balance = claimAndRead(ben, 1, lease);
                timeline.tell("ben", "reads %d under token %d", balance, lease.token());
                try {
                    write(ana, 1, readByAna + 1, stale);
                    timeline.tell("ana", "writes, although she is stale");
                } catch (OwnershipLostException e) {
                    timeline.tell("ana", "wakes up, and the database refuses her write");
                }
                write(ben, 1, balance + 10, lease);
                timeline.tell("ben", "leaves a balance of %d", claimAndRead(ben, 1, lease));
            }
        }
        return timeline;
    }

    /** Stores the token in a row before it reads the row. From then on, the row refuses all earlier holders. */
    private static long claimAndRead(Connection connection, int id, Lease lease) throws SQLException {
        try (PreparedStatement claim =
                connection.prepareStatement("update accounts set token = ? where id = ? and token <= ?")) {
            claim.setLong(1, lease.token());
            claim.setInt(2, id);
            claim.setLong(3, lease.token());
            requireOneRow(claim.executeUpdate(), lease);
        }
        try (PreparedStatement read = connection.prepareStatement("select balance from accounts where id = ?")) {
            read.setInt(1, id);
            ResultSet row = read.executeQuery();
            row.next();
            return row.getLong(1);
        }
    }

    private static void write(Connection connection, int id, long balance, Lease lease) throws SQLException {
        try (PreparedStatement write =
                connection.prepareStatement("update accounts set balance = ? where id = ? and token = ?")) {
            write.setLong(1, balance);
            write.setInt(2, id);
            write.setLong(3, lease.token());
            requireOneRow(write.executeUpdate(), lease);
        }
    }

    private static void requireOneRow(int rows, Lease lease) {
        if (rows != 1) {
            throw new OwnershipLostException("the account's lock", lease.token(), "a later holder has claimed the row");
        }
    }
}
