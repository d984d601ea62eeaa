package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** A pool whose size and failures the test controls. It returns each connection as it is, and never lends it again. */
final class ManualPool implements AutoCloseable {

    /** Each permit lets one request through. */
    final Semaphore permits = new Semaphore(100, true);

    /** The driver's connections, in the order of their loans. */
    final List<Connection> opened = new CopyOnWriteArrayList<>();

    final Set<Connection> lent = ConcurrentHashMap.newKeySet();

    /** The calls on the pool, its connections and their plain statements, each with its first argument. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** The calls that contain one of these strings fail. */
    final Map<String, Exception> failures = new ConcurrentHashMap<>();

    /** Makes up the process id, as PgBouncer does. */
    volatile boolean imitatesPooler;

    final PGSimpleDataSource driver = SqlTest.DATABASE.server.dataSource();
    final DataSource source = observed(DataSource.class, driver);

    ManualPool() {
        driver.setApplicationName("pool");
    }

    private <T> T observed(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String call = method.getName() + (arguments == null ? "" : " " + arguments[0]);
                    try {
                        for (Map.Entry<String, Exception> failure : failures.entrySet()) {
                            if (call.contains(failure.getKey())) {
                                throw failure.getValue();
                            }
                        }
                        return switch (method.getName()) {
                            case "getConnection" -> lend();
                            case "createStatement" -> observed(Statement.class, method.invoke(target));
                            case "unwrap" -> target instanceof Connection ? proxy : target;
                            case "getBackendPID" -> imitatesPooler ? -1 : method.invoke(target);
                            case "close" -> target instanceof Connection ? lent.remove(target) : method.invoke(target);
                            default -> method.invoke(target, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw requireNonNull(e.getCause());
                    } finally {
                        calls.add(call);
                    }
                }));
    }

    private Connection lend() throws SQLException, InterruptedException {
        permits.acquire();
        Connection connection = driver.getConnection();
        connection.setAutoCommit(false);
        lent.add(connection);
        opened.add(connection);
        return observed(BaseConnection.class, connection);
    }

    long count(String part) {
        return calls.stream().filter(call -> call.contains(part)).count();
    }

    Connection last() {
        return opened.get(opened.size() - 1);
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection : opened) {
            connection.close();
        }
    }
}
