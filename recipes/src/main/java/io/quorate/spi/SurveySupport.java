package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a session look outside its namespace, so that tools can detect a mistyped one; see {@link Place}. A session
 * offers it through {@link Session#unwrap} if its backend is confined to a part of a larger tree. Any thread may call
 * the methods.
 */
@ForAuthors
public interface SurveySupport {

    /** Lists the children of a key from the {@linkplain Session#location root}; none if access is denied. */
    CompletableFuture<List<Key>> children(Key parent);

    /** Returns the open sessions of the clients that are configured for the same part of the tree. */
    CompletableFuture<List<SessionId>> sessions();
}
