package io.quorate.testing.junit;

import io.quorate.Quorate;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.recipe.ClientResources;

/**
 * A client that the extension has created.
 *
 * @param name the owner name, for messages
 * @param backend the backend of this client only
 */
record TestClient(String name, Quorate quorate, EmbeddedBackend backend) {

    ClientResources resources() {
        return quorate.context().shared(ClientResources.class, ClientResources::withoutThreads);
    }

    void close() {
        quorate.close();
        backend.close();
    }
}
