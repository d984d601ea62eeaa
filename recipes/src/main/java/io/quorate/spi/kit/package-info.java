/**
 * A kit for the authors of backends. It has two levels.
 *
 * <p>{@link io.quorate.spi.kit.ExchangeBackend} implements whole sessions over a small blocking interface, the
 * {@link io.quorate.spi.kit.StoreConnection}. Begin there.
 *
 * <p>A backend that implements {@link io.quorate.spi.Session} itself can use the parts. Its session runs on a
 * {@link io.quorate.spi.kit.SessionEventLoop}. Each of its methods checks the arguments with
 * {@link io.quorate.spi.kit.SessionArguments}, asks {@link io.quorate.spi.kit.SessionLifecycle} whether the session
 * still accepts work, and returns an {@link io.quorate.spi.kit.OperationFuture}. {@link io.quorate.spi.kit.Proofs} says
 * for how long a reply proves that the session lives.
 *
 * <p>The parts are independent of each other, so a backend can use any of them.
 */
@ForAuthors
@NullMarked
package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
