package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

final class SqlFailuresTest {

    private static ServerErrorMessage fromServer(String state, String routine) {
        return new ServerErrorMessage("SERROR\0C" + state + "\0Mrefused\0Dsecret row\0R" + routine + "\0");
    }

    @ParameterizedTest
    @CsvSource({
        "28P01, check the user, true",
        "08004, is unavailable, false",
        "08P01, is unavailable, false",
        "57P01, is unavailable, false",
        "42501, ON SCHEMA s TO, true",
        "25006, connect to the primary, true",
        "53100, is full, true",
        "55P03, overloaded, true",
        "QR021, did not confirm, true"
    })
    void wrappedErrorIsExplainedWithoutItsData(String state, String advice, boolean leavesOpen) {
        SQLException failure =
                SqlFailures.asSql(new IllegalStateException(null, new PSQLException(fromServer(state, "any"))));

        assertThat(SqlFailures.explain(failure, "s"))
                .hasMessageContaining(advice)
                .hasMessageNotContaining("secret")
                .hasNoCause();
        assertThat(SqlFailures.describe(failure)).isEqualTo("IllegalStateException: refused (SQLSTATE " + state + ")");
        assertThat(SqlFailures.leavesConnectionOpen(failure)).isEqualTo(leavesOpen);
    }

    @Test
    void dataSourcesOwnExceptionIsNotBlamedOnPostgres() {
        SQLException own = SqlFailures.ofDataSource(new IllegalStateException("no transaction; password=secret"));
        SQLException wrapping = SqlFailures.ofDataSource(new IllegalStateException(new SQLException("refused")));

        assertThat(SqlFailures.explain(own, "s"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContainingAll("has thrown IllegalStateException: no transaction", "plain pool", "URI")
                .hasMessageNotContainingAny("PostgreSQL is unavailable", "secret");
        assertThat(SqlFailures.explain(wrapping, "s")).hasMessageContaining("PostgreSQL is unavailable");
    }

    /** Stands for the exception of Jakarta Transactions. */
    private static final class RollbackException extends Exception {
        private static final long serialVersionUID = 1;
    }

    @Test
    void refusalIsFoundAmongTheSuppressedExceptionsOfARollback() {
        Exception rollback = new RollbackException();
        Exception failure = new IllegalStateException(rollback);
        rollback.addSuppressed(new Exception(new SQLException("a deadlock", "40P01")));
        assertThat(PostgresFence.isRefusal(failure)).isFalse();

        rollback.addSuppressed(new Exception(new SQLException("the lease has ended", SqlFailures.LEASE_ENDED)));

        assertThat(PostgresFence.isRefusal(failure)).isTrue();
    }

    /** Spring's RetryTemplate attaches the earlier attempts in this way. The last attempt may have committed. */
    @Test
    void refusalOfAnEarlierAttemptDoesNotCount() {
        Exception retries = new Exception(new SQLException("the reply to the commit was lost", "08006"));
        retries.addSuppressed(new SQLException("the lease has ended", SqlFailures.LEASE_ENDED));

        assertThat(PostgresFence.isRefusal(retries)).isFalse();
    }

    @Test
    void unknownHostIsCalledSo() {
        assertThat(SqlFailures.describe(new SQLException("No connection", new UnknownHostException("db"))))
                .isEqualTo("No connection: unknown host db");
    }

    @Test
    void failureOfTheDriverMayHaveBrokenTheConnection() {
        assertThat(SqlFailures.leavesConnectionOpen(new PSQLException("no memory", null)))
                .isFalse();
    }

    @Test
    void warningOfAnUnknownSourceMayMeanALostCommit() {
        assertThat(SqlFailures.mayBeUnreplicated(new SQLWarning())).isTrue();
        assertThat(SqlFailures.mayBeUnreplicated(new PSQLWarning(fromServer("01000", "SyncRepWaitForLSN"))))
                .isTrue();
        assertThat(SqlFailures.mayBeUnreplicated(new PSQLWarning(fromServer("01000", "exec_stmt_raise"))))
                .isFalse();
    }
}
