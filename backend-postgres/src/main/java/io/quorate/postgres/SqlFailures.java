package io.quorate.postgres;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.QuorateException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/**
 * Turns failures of the driver into exceptions that say what to do.
 *
 * <p>They have no cause, because the exceptions of pools and drivers may quote a URL with its password.
 */
final class SqlFailures {

    static final String DISK_FULL = "53100";
    static final String LOCK_TIMEOUT = "55P03";
    private static final String LIMIT_EXCEEDED = "54000";

    /** PgBouncer gives this state to its own errors, and to those of the server's login that it passes on. */
    private static final String FROM_POOLER = "08P01";

    // The states that the schema raises.
    static final String LEASE_ENDED = "QR001";
    static final String STANDBY = "QR002";
    static final String OTHER_DATABASE = "QR003";
    static final String SCHEMA_NOT_READY = "QR004";

    // The states that only this package raises.
    static final String OTHER_PRODUCT = "QR020";
    static final String NOT_REPLICATED = "QR021";
    static final String DATA_SOURCE_THREW = "QR022";
    static final String NO_CONNECTION = "QR029";

    static final String WHY_DRIVER_IS_HIDDEN = "the usual causes are a filter of the pool (in Druid's wall filter, set"
            + " wrapAllow to true), a wrapper around the pool (such as ShardingSphere's), or a second copy of the"
            + " driver (such as one in your WAR beside that of the application server)";

    private static final String USE_A_URI =
            "or let Quorate open its own connections with a postgresql:// URI (in Spring, set quorate.uri)";

    private static final Pattern PASSWORD = Pattern.compile("(?i)(?<=password=)[^&\\s]+|(?<=://)[^/\\s]*(?=@)");
    private static final Pattern BUILT_IN = Pattern.compile("\\bpg_\\w+|gen_random_uuid");
    private static final Pattern REFUSED_LOGIN =
            Pattern.compile("(?i)authentication failed|no such user|login rejected|not permitted to log in");
    private static final int MAX_CAUSES = 10;

    private SqlFailures() {}

    static QuorateException explain(SQLException failure, String schema) {
        String text = describe(failure);
        String state = stateOf(failure);
        if (refusesLogin(state, text)) {
            return new AccessDeniedException(
                    "PostgreSQL refused the login: " + text + "; check the user and the password", null);
        }
        if (deniesConnect(failure)) {
            return new AccessDeniedException(
                    "PostgreSQL denied the connection: " + text
                            + "; let the owner of the database run: GRANT CONNECT ON DATABASE <database> TO <role>",
                    null);
        }
        if (deniesBuiltIn(failure)) {
            return new AccessDeniedException(
                    "PostgreSQL denied a built-in function or catalog that Quorate needs: " + text + "; let an"
                            + " administrator grant it, and see \"Managed services\" in docs/operations/postgres.md",
                    null);
        }
        return switch (state) {
            case "42501" ->
                new AccessDeniedException(
                        "PostgreSQL denied a privilege: " + text
                                + "; let the owner of the schema run: GRANT USAGE ON SCHEMA " + schema
                                + " TO <role>; GRANT EXECUTE ON ALL ROUTINES IN SCHEMA " + schema + " TO <role>",
                        null);
            case STANDBY, "25006" ->
                unavailable(
                        Reason.NO_QUORUM,
                        "PostgreSQL is a standby, or the connection is read-only; connect to the primary");
            case NOT_REPLICATED -> unavailable(Reason.NO_QUORUM, "PostgreSQL did not confirm a commit: " + text);
            case DISK_FULL -> unavailable(Reason.STORAGE_FULL, "the disk of PostgreSQL is full: " + text);
            case "53200", "53300", LOCK_TIMEOUT -> unavailable(Reason.OVERLOADED, "PostgreSQL is overloaded: " + text);
            case SCHEMA_NOT_READY -> unavailable(Reason.UNREACHABLE, text);
            case OTHER_PRODUCT -> unavailable(Reason.UNREACHABLE, explainProduct(failure.getMessage()));
            case DATA_SOURCE_THREW ->
                unavailable(
                        Reason.UNREACHABLE,
                        failure.getMessage()
                                + "; Quorate asks for connections on its own threads, outside any transaction or"
                                + " request. Give it the plain pool, " + USE_A_URI);
            default -> unavailable(Reason.UNREACHABLE, "PostgreSQL is unavailable: " + text);
        };
    }

    private static boolean refusesLogin(String state, String text) {
        // The driver reports a missing password as a rejected connection.
        return state.startsWith("28")
                || (state.equals("08004") && text.contains("password"))
                || (state.equals(FROM_POOLER) && REFUSED_LOGIN.matcher(text).find());
    }

    /** The server names its routine in any language. A pooler passes on only the text. */
    private static boolean deniesConnect(SQLException failure) {
        if (stateOf(failure).equals(FROM_POOLER)) {
            return describe(failure).contains("permission denied for database");
        }
        return stateOf(failure).equals("42501")
                && causes(failure)
                        .flatMap(cause -> cause instanceof PSQLException known
                                ? Stream.ofNullable(known.getServerErrorMessage())
                                : Stream.empty())
                        .anyMatch(error -> "CheckMyDatabase".equals(error.getRoutine()));
    }

    /** Returns whether the state is that of a full queue of notifications, or of a timeout at their lock. */
    static boolean mayConcernNotification(SQLException failure) {
        return stateOf(failure).equals(LIMIT_EXCEEDED) || stateOf(failure).equals(LOCK_TIMEOUT);
    }

    private static String explainProduct(@Nullable String product) {
        return "PostgreSQL".equals(product)
                ? "the data source hides PostgreSQL's JDBC driver; " + WHY_DRIVER_IS_HIDDEN + ". Remove the cause, "
                        + USE_A_URI
                : "the data source leads to " + product + "; this backend needs PostgreSQL and its JDBC driver";
    }

    /** Returns whether a right is missing that the schema's owner cannot grant. Only the message names the object. */
    static boolean deniesBuiltIn(SQLException failure) {
        return stateOf(failure).equals("42501")
                && BUILT_IN.matcher(describe(failure)).find();
    }

    static BackendUnavailableException unavailable(Reason reason, String message) {
        return new BackendUnavailableException(reason, message, null);
    }

    /**
     * Returns the first SQLSTATE among a failure and its causes, or an empty string. Pools wrap the driver's failures.
     */
    static String stateOf(Throwable failure) {
        return causes(failure)
                .flatMap(cause ->
                        cause instanceof SQLException sql ? Stream.ofNullable(sql.getSQLState()) : Stream.empty())
                .findFirst()
                .orElse("");
    }

    /** Returns whether the server has refused a statement, and waits for the next one. */
    static boolean leavesConnectionOpen(SQLException failure) {
        // Class 08 is a connection failure. With 57P, the server ends the connection, as in a shutdown.
        return !stateOf(failure).matches("(08|57P).*") && isFromServer(failure);
    }

    /**
     * Returns whether the server had ended a connection before its use. A silent server does not count, because each
     * attempt costs a timeout. Neither does a pooler's error, which the next connection would get too.
     */
    static boolean wasAlreadyClosed(SQLException failure) {
        String state = stateOf(failure);
        // The server sends these states at a shutdown, after a crash, and at its idle_session_timeout.
        return state.matches("57P0[125]")
                || (state.startsWith("08")
                        && !isFromServer(failure)
                        && causes(failure).noneMatch(SocketTimeoutException.class::isInstance));
    }

    private static boolean isFromServer(SQLException failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof PSQLException known && known.getServerErrorMessage() != null);
    }

    /**
     * Wraps a failure of {@code getConnection}, or of the first calls on that connection. An unchecked failure concerns
     * PostgreSQL only if it wraps the driver's.
     */
    static SQLException ofDataSource(Throwable failure) {
        if (causes(failure).anyMatch(SQLException.class::isInstance)) {
            return asSql(failure);
        }
        String text = "the data source has thrown " + failure.getClass().getSimpleName() + ": " + describe(failure);
        return new SQLException(text, DATA_SOURCE_THREW);
    }

    /** Wraps an unchecked failure of a pool or a driver. */
    static SQLException asSql(Throwable failure) {
        return failure instanceof SQLException sql ? sql : new SQLException(messageOf(failure), failure);
    }

    /** Returns a failure and its causes. */
    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    /** Returns the messages of a failure and its causes, without passwords and without the data of a statement. */
    static String describe(Throwable failure) {
        String text = causes(failure).map(SqlFailures::messageOf).distinct().collect(Collectors.joining(": "));
        String state = stateOf(failure);
        return PASSWORD.matcher(text).replaceAll("***") + (state.isEmpty() ? "" : " (SQLSTATE " + state + ")");
    }

    private static String messageOf(Throwable failure) {
        if (failure instanceof UnknownHostException) {
            return "unknown host " + failure.getMessage();
        }
        ServerErrorMessage fromServer = failure instanceof PSQLException known ? known.getServerErrorMessage() : null;
        String message = fromServer == null ? failure.getMessage() : fromServer.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    /**
     * Returns whether a warning says that the wait for a standby was ended. Its text depends on the server's language.
     */
    static boolean mayBeUnreplicated(SQLWarning warning) {
        ServerErrorMessage fromServer = warning instanceof PSQLWarning known ? known.getServerErrorMessage() : null;
        String routine = fromServer == null ? null : fromServer.getRoutine();
        return routine == null || routine.startsWith("SyncRep");
    }
}
