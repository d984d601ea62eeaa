package io.quorate.cli.connect;

import io.quorate.AccessDeniedException;
import io.quorate.remote.ZooKeeperBackend;
import io.quorate.remote.ZooKeeperOptions;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Creates the backends that need credentials or the secret of a running member, and closes them when the command ends.
 */
final class SecuredBackends implements AutoCloseable {

    private final List<Backend> backends = new ArrayList<>();
    private final List<ClientTls> tlsSettings = new ArrayList<>();
    private final Set<String> loginAdvice = new LinkedHashSet<>();

    /**
     * Creates a backend. It contacts no server, but looks for the member of a {@code member:} URI.
     *
     * @throws IllegalArgumentException if the credentials are invalid, or the backend cannot use them
     */
    Backend create(String uri, Credentials credentials) {
        if (Backends.startsMember(uri)) {
            // Variables are meant for another URI. For example, the Helm chart sets them in each member's pod.
            if (credentials.hasOption()) {
                throw new IllegalArgumentException(nameOf(credentials) + " works only with zookeeper://;"
                        + " a member: URI admits each user who can read the member's directory");
            }
            backends.add(RunningMember.at(uri));
            return backends.get(backends.size() - 1);
        }
        ZooKeeperOptions.Builder options = optionsOf(uri, credentials).toBuilder();
        options.authentication(credentials.readAuthentication());
        credentials.loginAdvice().ifPresent(loginAdvice::add);
        if (credentials.hasTls()) {
            ClientTls tls = credentials.readTls();
            tlsSettings.add(tls);
            options.clientProperties(tls.properties());
        }
        Backend backend = ZooKeeperBackend.create(options.build());
        backends.add(backend);
        return backend;
    }

    /** Returns what is suspicious about the passwords, if a command has failed because its access was denied. */
    List<String> adviceFor(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AccessDeniedException) {
                return List.copyOf(loginAdvice);
            }
        }
        return List.of();
    }

    private static ZooKeeperOptions optionsOf(String uri, Credentials credentials) {
        try (Backend plain = Backends.create(uri)) {
            if (plain instanceof ZooKeeperBackend zooKeeper) {
                return zooKeeper.config();
            }
        }
        throw new IllegalArgumentException(nameOf(credentials)
                + " works only with zookeeper://; for postgresql:// use PGPASSWORD, and the URI parameters"
                + " passwordFile, sslmode, sslrootcert, sslcert and sslkey");
    }

    private static String nameOf(Credentials credentials) {
        return credentials.nameOf(credentials.hasTls() ? "tls-*" : "digest*");
    }

    @Override
    public void close() {
        backends.forEach(Backend::close);
        tlsSettings.forEach(ClientTls::close);
    }
}
