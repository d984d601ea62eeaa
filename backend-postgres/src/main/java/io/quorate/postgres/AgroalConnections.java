package io.quorate.postgres;

import java.sql.Connection;

/**
 * Makes Agroal discard a connection. JDBC's {@link Connection#abort} does not: without an exception sorter, Agroal 3
 * lends an aborted connection again, and Agroal 2 counts it as lent forever.
 */
final class AgroalConnections {

    private AgroalConnections() {}

    /** Marks an open connection so that closing it discards it. Returns false if it is not one of Agroal's. */
    static boolean discardOnClose(Connection connection) {
        if (!connection.getClass().getName().equals("io.agroal.pool.wrapper.ConnectionWrapper")) {
            return false;
        }
        try {
            Object handler = connection.getClass().getMethod("getHandler").invoke(connection);
            handler.getClass().getMethod("setFlushOnly").invoke(handler);
            return true;
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
    }
}
