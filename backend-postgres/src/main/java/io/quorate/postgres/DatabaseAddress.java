package io.quorate.postgres;

import static java.util.stream.Collectors.joining;

import io.quorate.spi.kit.BackendText;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the servers and the database of a data source without a connection. JDBC has no method for that, so this class
 * calls the getters that drivers, pools and their wrappers usually have.
 */
final class DatabaseAddress {

    private static final Logger log = BackendText.logger(DatabaseAddress.class);

    private static final List<String> URL_GETTERS = List.of("getJdbcUrl", "getUrl", "getURL");
    private static final List<String> TARGET_GETTERS = List.of(
            "getTargetDataSource", "getResolvedDefaultDataSource", "getDataSource", "getRealDataSource", "getDelegate");

    /** Ends the search in wrappers that return each other. */
    private static final int MAX_WRAPPERS = 8;

    /** Also matches the URL of a driver that wraps PostgreSQL's, such as {@code jdbc:otel:postgresql://one/shop}. */
    private static final Pattern URL = Pattern.compile("jdbc:[\\w:-]*?postgresql:"
            + "(?://(?<servers>[\\w.,:\\[\\]-]*)(?:/|$))?(?<database>[^?@/]*)(?:\\?(?<query>.*))?");

    /** The parameters that choose a server or a database. Any other one may be a secret, or change without harm. */
    private static final Pattern LOCATING =
            Pattern.compile("(?i)((pg)?(host|port|dbname)|service|cloudSqlInstance|alloydbInstanceName)=.*");

    private DatabaseAddress() {}

    /** Returns the sorted servers, the database and the schema; only the schema if the data source shows no URL. */
    static String of(DataSource dataSource, String schema) {
        Optional<Matcher> found = urlOf(dataSource, 0).map(URL::matcher).filter(Matcher::matches);
        if (found.isEmpty()) {
            log.warn(
                    "The data source {} shows no PostgreSQL URL, so a last good file of another database would be"
                            + " accepted. Give each environment its own namespace or schema",
                    dataSource.getClass().getName());
            return "postgresql:?schema=" + schema;
        }
        Matcher url = found.get();
        String servers = split(url.group("servers"), ",")
                .map(server -> server.matches(".*:\\d+") ? server : server + ":" + PostgresUri.DEFAULT_PORT)
                .map(server -> server.toLowerCase(Locale.ROOT))
                .sorted()
                .collect(joining(","));
        String parameters = split(url.group("query"), "&")
                .filter(LOCATING.asMatchPredicate())
                .sorted()
                .map(parameter -> "&" + parameter)
                .collect(joining());
        return "postgresql://" + servers + "/" + url.group("database") + "?schema=" + schema + parameters;
    }

    private static Stream<String> split(@Nullable String list, String separator) {
        return list == null || list.isEmpty() ? Stream.empty() : Stream.of(list.split(separator, -1));
    }

    /** Asks the target first, because a pool that has one ignores its own URL. */
    private static Optional<String> urlOf(DataSource source, int wrappers) {
        return firstResult(source, TARGET_GETTERS, DataSource.class)
                .filter(target -> wrappers < MAX_WRAPPERS)
                .flatMap(target -> urlOf(target, wrappers + 1))
                .or(() -> firstResult(source, URL_GETTERS, String.class));
    }

    private static <T> Optional<T> firstResult(DataSource source, List<String> getters, Class<T> type) {
        for (String name : getters) {
            try {
                Method getter = source.getClass().getMethod(name);
                // The class of a wrapper need not be public.
                getter.trySetAccessible();
                Object result = getter.invoke(source);
                if (type.isInstance(result)) {
                    return Optional.of(type.cast(result));
                }
            } catch (ReflectiveOperationException e) {
                // The class lacks this getter, or the getter has failed. The next one may work.
            }
        }
        return Optional.empty();
    }
}
