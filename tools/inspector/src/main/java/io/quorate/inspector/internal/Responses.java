package io.quorate.inspector.internal;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;

/**
 * Sends responses with the JDK's HTTP server.
 *
 * <p>That server keeps a connection forever if an I/O error occurs while it closes the exchange, because
 * {@link HttpExchange#close} hides the error. So this class closes the streams itself, and lets their errors through.
 */
public final class Responses {

    private static final int NO_BODY = -1;

    private Responses() {}

    /** Sends the status, the headers that the caller has set, and the body. A {@code HEAD} request gets no body. */
    public static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        if (body.length == 0 || exchange.getRequestMethod().equalsIgnoreCase("HEAD")) {
            // Without a body, sending the headers also closes the exchange, which reads the rest of the request.
            exchange.getRequestBody().close();
            exchange.sendResponseHeaders(status, NO_BODY);
        } else {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().close();
        }
    }
}
