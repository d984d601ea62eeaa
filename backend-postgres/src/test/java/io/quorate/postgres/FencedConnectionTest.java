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
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
