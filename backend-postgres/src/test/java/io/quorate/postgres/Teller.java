package io.quorate.postgres;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.support.RealTime;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A process that moves money between accounts under one lock. It reads two balances and writes them back, without row
 * locks, so a commit of a former holder overwrites the work of the next one.
 *
 * <p>It prints a line for each transfer: {@code working}, then {@code committed} or {@code refused}.
 */
final class Teller {

    static final int ACCOUNTS = 3;

    private Teller() {}

    /** Takes the hosts of the database, its own name, and whether to use the fence. */
    public static void main(String[] arguments) throws Exception {
        Thread orphanCheck = new Thread(() -> {
            ProcessHandle.current().parent().orElseThrow().onExit().join();
            Runtime.getRuntime().halt(1);
        });
        orphanCheck.start();
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(
                "jdbc:postgresql://" + arguments[0] + "/shop?user=app&targetServerType=primary&hostRecheckSeconds=0");
        Quorate quorate = Quorate.builder()
                .ownerName(arguments[1])
                .sessionTimeout(Duration.ofSeconds(2))
                .openLazily(PostgresBackend.create(source));
        PostgresFence fence = Boolean.parseBoolean(arguments[2]) ? PostgresFence.of(quorate) : null;
        Random random = new Random();
        while (true) {
            try (Connection connection = source.getConnection()) {
                connection.setAutoCommit(false);
                while (true) {
                    try (LockLease lease = quorate.lock("accounts").acquire()) {
                        transfer(connection, lease, fence, random);
                    }
                }
            } catch (SQLException | QuorateException e) {
                System.out.println(PostgresFence.isRefusal(e) ? "refused" : "failed");
                RealTime.sleep(Duration.ofMillis(50), "paces the retries");
            }
        }
    }

    static void transfer(Connection connection, Lease lease, @Nullable PostgresFence fence, Random random)
            throws SQLException, InterruptedException {
        if (fence != null) {
            fence.protect(connection, lease);
        }
        int from = random.nextInt(ACCOUNTS);
        int to = (from + 1) % ACCOUNTS;
        int amount = 1 + random.nextInt(1000);
        try (Statement statement = connection.createStatement()) {
            ResultSet balances = statement.executeQuery("select array_agg(balance order by id) from accounts");
            balances.next();
            Long[] read = (Long[]) balances.getArray(1).getArray();
            lease.ensureHeld();
            // A pause can come after any check.
            System.out.println("working");
            RealTime.sleep(Duration.ofMillis(random.nextInt(100)), "lets a fault strike between check and write");
            // Ends the transaction of a process that is frozen while it has row locks.
            statement.execute("set local idle_in_transaction_session_timeout = '2s';"
                    + " update accounts set balance = case id when " + from + " then " + (read[from] - amount)
                    + " else "
                    + (read[to] + amount) + " end where id in (" + from + ", " + to + ")");
        }
        connection.commit();
        System.out.println("committed");
    }
}
