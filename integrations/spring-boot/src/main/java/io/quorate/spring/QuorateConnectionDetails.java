package io.quorate.spring;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The backend to connect to. A bean of this type replaces the property {@code quorate.uri}, for example with the
 * address of a test container.
 */
@FunctionalInterface
public interface QuorateConnectionDetails extends ConnectionDetails {

    /** Returns the URI of the backend, as for {@link io.quorate.Quorate#open(String)}. */
    String uri();
}
