package io.quorate.spi;

import io.quorate.ForAuthors;
import java.net.URI;
import java.util.Set;

/**
 * Creates a backend from a URI, so that the choice of backend is one string.
 *
 * <p>Providers are found through {@link java.util.ServiceLoader} and need a public constructor without parameters.
 */
@ForAuthors
public interface BackendProvider {

    /** Returns the URI schemes that this provider understands, in lower case. */
    Set<String> schemes();

    /**
     * Creates a backend. Nothing is started and nothing is contacted yet, except for the member of a {@code member:}
     * URI.
     *
     * @param uri an absolute URI whose scheme is one of {@link #schemes()}. If it names several hosts, the brackets of
     *     IPv6 addresses arrive as {@code %5B} and {@code %5D}, because {@link URI} refuses them there
     * @throws IllegalArgumentException if the URI is malformed; the message names the part and shows the expected form,
     *     and never repeats user information that the URI carried
     */
    Backend create(URI uri);
}
