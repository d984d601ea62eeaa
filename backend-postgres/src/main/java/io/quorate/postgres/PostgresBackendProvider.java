package io.quorate.postgres;

import io.quorate.ForAuthors;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendProvider;
import java.net.URI;
import java.util.Set;

/**
 * Creates PostgreSQL backends from URIs of the form {@code postgresql://user@host:5432/database?schema=quorate}.
 *
 * <p>With several hosts, separated by commas, the backend connects to the primary among them. The user defaults to the
 * environment variable {@code PGUSER}, and then to the user of the process. The port of a single host defaults to
 * {@code PGPORT}, and then to 5432.
 *
 * <p>A URI with a password is refused, because URIs end up in logs. The password comes from the file that the parameter
 * {@code passwordFile} names, which is read for each connection; else from the environment variable {@code PGPASSWORD};
 * else from PostgreSQL's password file {@code .pgpass}.
 *
 * <p>The parameters {@code schema}, {@code createSchema}, {@code connectionTimeout}, {@code pollInterval},
 * {@code losslessFailover} and {@code flushLocks} set the {@link PostgresOptions}. The driver gets {@code user},
 * {@code sslmode}, {@code sslrootcert}, {@code sslcert} and {@code sslkey}. Of libpq's other parameters,
 * {@code application_name}, {@code channel_binding}, {@code connect_timeout} and {@code target_session_attrs} apply,
 * and the rest are refused by name. For any other setting, create a {@link PostgresBackend} on a data source.
 *
 * <p>The environment variables with which {@code psql} protects a connection, such as {@code PGSSLMODE} and
 * {@code PGSSLROOTCERT}, apply unless the URI sets the same parameter. If the driver cannot give a protection that a
 * variable demands, {@link #create} throws an {@link IllegalArgumentException} that names the variable. It does the
 * same if a variable such as {@code PGHOSTADDR} would lead {@code psql} to another server or role.
 */
@ForAuthors
public final class PostgresBackendProvider implements BackendProvider {

    /** Creates the provider, for {@link java.util.ServiceLoader}. */
    public PostgresBackendProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("postgresql", "postgres");
    }

    @Override
    public Backend create(URI uri) {
        PostgresUri parsed = new PostgresUri(uri, System::getenv);
        return PostgresBackend.create(parsed.dataSource(), parsed.options());
    }
}
