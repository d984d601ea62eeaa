package io.quorate.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutor;

/** Where JDBC has no method, the backend uses reflection. If that finds nothing, it warns and continues. */
@Isolated
final class FallbackWarningsTest extends PoolTest {

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> null);
    private final List<String> calls = new ArrayList<>();

    @Test
    void watchdogReachesTheSocketOfTheDeclaredDriver() throws SQLException {
        BaseConnection driver = pool.source.getConnection().unwrap(BaseConnection.class);
        Watchdog watchdog = new Watchdog(driver.getQueryExecutor(), timer);

        assertThat(logOf(watchdog::closeSocket)).doesNotContain("Cannot reach");
        assertThat(driver.isClosed()).isTrue();
        assertThat(logOf(watchdog::closeSocket)).doesNotContain("Cannot reach");
    }

    @Test
    void watchdogWarnsAndAbortsAnUnknownDriver() {
        Watchdog watchdog = new Watchdog(unknown(QueryExecutor.class), timer);

        assertThat(logOf(watchdog::closeSocket)).contains("WARN", "Cannot reach the socket");
        assertThat(calls).containsExactly("abort");
    }

    @Test
    void dataSourceWithoutAUrlIsReported() {
        assertThat(logOf(() -> DatabaseAddress.of(unknown(DataSource.class), "quorate")))
                .contains("WARN", "shows no PostgreSQL URL");
    }

    private <T> T unknown(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> calls.add(method.getName())));
    }

    private static String logOf(Runnable action) {
        PrintStream standardError = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(standardError);
        }
        return log.toString(UTF_8);
    }
}
