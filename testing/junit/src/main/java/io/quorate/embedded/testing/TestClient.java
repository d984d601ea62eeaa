package io.quorate.embedded.testing;

import io.quorate.Quorate;
import io.quorate.embedded.session.EmbeddedBackend;

/**
 * A client that the extension has created.
 *
 * @param name the owner name, for messages
 * @param backend the backend of this client only
 * @param keeps whether it outlives the test
 */
record TestClient(String name, Quorate quorate, EmbeddedBackend backend, boolean keeps) {

    void close() {
        quorate.close();
        backend.close();
    }
}
