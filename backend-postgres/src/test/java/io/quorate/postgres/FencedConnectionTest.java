package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.SessionId;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Generation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;

/** The fence on connections with other roles and to other databases. */
final class FencedConnectionTest extends PoolTest {

    private final Backend backend = PostgresBackend.create(pool.source);
    private final Connection connection = pool.source.getConnection();
    private Quorate client;
    private PostgresFence fence;
    private LockLease lease;

    FencedConnectionTest() throws SQLException {}

    @BeforeEach
    void acquire() throws InterruptedException {
        client = Quorate.builder().open(backend);
        fence = PostgresFence.of(client);
        lease = client.lock("a").acquire();
    }

    @AfterEach
    void closeClient() {
        client.close();
        backend.close();
    }

    @Test
    void transactionInTheSameDatabaseIsProtected() throws Exception {
        assertThat(fence.protectIfSameDatabase(connection, lease)).isTrue();

        lease.closeAsync().get();

        assertThatThrownBy(connection::commit).matches(PostgresFence::isRefusal);
    }

    @Test
    void onlyTheClientChecksTheLeaseForAnotherDatabase() throws Exception {
        pool.driver.setDatabaseName("postgres");
        Connection elsewhere = pool.source.getConnection();
        assertThat(fence.protectIfSameDatabase(elsewhere, lease)).isFalse();

        lease.close();

        assertThatThrownBy(() -> fence.protectIfSameDatabase(elsewhere, lease))
                .isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void transactionWithAnEndedLeaseIsSpoiled() {
        lease.close();

        assertThatThrownBy(() -> fence.protect(connection, lease))
                .hasMessage(catchThrowable(lease::ensureHeld).getMessage());

        assertThatThrownBy(() -> SharedDatabase.run(connection, "select"))
                .hasMessageContaining("transaction is aborted");
        assertThat(PostgresFence.isRefusal(new IllegalStateException(refusal("40001"))))
                .isFalse();
    }

    @Test
    void roleWithoutRightsIsProtectedThroughItsLogin() throws Exception {
        pool.driver.setUser("postgres");
        Connection tenant = pool.source.getConnection();
        SharedDatabase.run(tenant, "set role pg_monitor");

        fence.withIdleTimeout(Duration.ofDays(1)).protect(tenant, lease);

        assertThat(SharedDatabase.run(
                        tenant, "select current_user, current_setting('idle_in_transaction_session_timeout')"))
                .isEqualTo("pg_monitor 1d");
    }

    /** A pool lends the connection again, so no setting, role, lock or table may outlast the transaction. */
    @ParameterizedTest
    @CsvSource({"none, NEVER", "pg_monitor, NEVER", "pg_monitor, ALWAYS"})
    void fenceLeavesNothingOnTheConnection(String role, AutoSave autosave) throws Exception {
        pool.driver.setUser("postgres");
        pool.driver.setAutosave(autosave);
        Connection pooled = pool.source.getConnection();
        // The first use of PL/pgSQL adds its own settings to the list.
        SharedDatabase.run(pooled, "do 'begin end'; set role " + role);
        pooled.commit();
        List<String> before = stateOf(pooled);
        List<Method> ways = Stream.of(PostgresFence.class.getMethods())
                .filter(method -> List.of(method.getParameterTypes()).equals(List.of(Connection.class, Lease.class)))
                .toList();
        assertThat(ways).isNotEmpty();

        for (Method protect : ways) {
            for (PostgresFence each : List.of(fence, fence.withIdleTimeout(Duration.ofDays(1)))) {
                for (String steps :
                        List.of("protect commit", "protect rollback", "lose protect", "protect lose commit")) {
                    try (LockLease held = client.lock("b").acquire()) {
                        Throwable refusal = catchThrowable(() -> {
                            for (String step : steps.split(" ", -1)) {
                                switch (step) {
                                    case "protect" -> protect.invoke(each, pooled, held);
                                    case "lose" ->
                                        run("select quorate.delete_key('"
                                                + held.guard().key() + "')");
                                    case "commit" -> pooled.commit();
                                    default -> pooled.rollback();
                                }
                            }
                        });
                        pooled.rollback();

                        assertThat(refusal != null).as("%s: %s", steps, refusal).isEqualTo(steps.contains("lose"));
                        assertThat(stateOf(pooled))
                                .as("%s: %s", protect.getName(), steps)
                                .containsExactlyInAnyOrderElementsOf(before);
                    }
                }
            }
        }
    }

    /** Returns all that the next borrower could notice. The list of settings omits the role and custom ones. */
    private static List<String> stateOf(Connection connection) throws SQLException {
        String server = SharedDatabase.run(connection, """
                select name || '=' || setting from pg_settings
                union all select 'role=' || current_user || '/'
                    || coalesce(current_setting('quorate_fence.role', true), '')
                union all select 'lock=' || objid from pg_locks where pid = pg_backend_pid() and locktype = 'advisory'
                union all select 'table=' || relname from pg_class where relnamespace = pg_my_temp_schema()
                union all select 'channel=' || pg_listening_channels()
                union all select 'cursor=' || name from pg_cursors where is_holdable""");
        connection.rollback();
        List<Object> driver = List.of(
                connection.getAutoCommit(),
                connection.getNetworkTimeout(),
                connection.unwrap(PGConnection.class).getAutosave());
        return List.of((server + ", " + driver).split(", ", -1));
    }

    @Test
    void idleTimeoutThatTheServerReadsAsNoneIsRefused() {
        assertThat(fence.withIdleTimeout(Duration.ofMillis(1))).isNotSameAs(fence);
        assertThatIllegalArgumentException().isThrownBy(() -> fence.withIdleTimeout(Duration.ofNanos(999_999)));
    }

    @Test
    void closedBackendHasReturnedItsConnections() {
        eventually(() -> pool.count("execute listen") == 1);

        backend.close();

        assertThat(pool.count("execute unlisten")).isEqualTo(1);
        assertThatThrownBy(backend.endSession(new SessionId(1))::get).hasCauseInstanceOf(SessionClosedException.class);
    }

    @Test
    void revisionOfAGuardIsTranslatedAfterARestore() throws Exception {
        Generation generation = new Generation(Generation.State.ACTIVE, 5000, 5000, "", "");
        run(entries("/restored", "/restored/~generation") + "update quorate.entries set value = '"
                + new String(generation.format().toByteArray(), StandardCharsets.UTF_8)
                + "' where parent = '/restored'");
        try (Quorate restored = Quorate.builder().namespace(Key.of("restored")).open(backend)) {
            LockLease held = restored.lock("a").acquire();
            Guard guard = Guard.unchanged(held.guard().key(), held.token());
            Lease guarded = (Lease) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Lease.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("guard") ? guard : method.invoke(held, arguments));

            PostgresFence.of(restored).protect(connection, guarded);
            connection.commit();

            assertThat(held.token()).isGreaterThan(5000);
        }
    }
}
