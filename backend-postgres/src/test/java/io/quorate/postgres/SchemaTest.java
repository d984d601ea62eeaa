package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The check and the installation of the schema, on a connection of the application. */
final class SchemaTest extends PoolTest {

    private void installWithoutTheRight() throws SQLException {
        pool.driver.setUser("worker");
        Database missing = new Database(
                pool.source, PostgresOptions.builder().schema("missing").build(), database.ticker());

        assertThatThrownBy(new Schema(missing, take(Connections.Use.SESSION))::prepare)
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void failedInstallationIsRolledBack() throws Exception {
        installWithoutTheRight();

        assertThat(SharedDatabase.run(pool.last(), "select 1")).isEqualTo("1");
    }

    @Test
    void connectionIsDroppedIfTheRollbackFails() throws Exception {
        pool.failures.put("execute rollback", refusal("57014"));

        installWithoutTheRight();

        assertThat(pool.last().isClosed()).isTrue();
    }

    @Test
    void olderSchemaIsUpgradedOnlyIfThatIsAllowed() throws Exception {
        BorrowedConnection connection = take(Connections.Use.SESSION);
        Schema readOnly = new Schema(
                new Database(
                        pool.source,
                        PostgresOptions.builder().createSchema(false).build(),
                        database.ticker()),
                connection);
        DATABASE.discardSchema();
        // The script reads 0 as no schema.
        run("create or replace function quorate.versions() returns int[] return array[-1]");
        assertThatThrownBy(readOnly::prepare).hasMessageContaining("run your migrations");

        open(Duration.ofMinutes(1), () -> {});

        readOnly.prepare();
    }

    @Test
    void onlyAMissingRightIsBlamedOnTheOwner() throws Exception {
        Schema schema = new Schema(database, take(Connections.Use.SESSION));

        pool.failures.put(".versions()", refusal("42501"));
        assertThatThrownBy(schema::prepare).hasMessageContaining("REASSIGN OWNED BY app");
        pool.failures.put(".versions()", refusal("57014"));
        assertThatThrownBy(schema::prepare).isInstanceOf(SQLException.class);
    }
}
