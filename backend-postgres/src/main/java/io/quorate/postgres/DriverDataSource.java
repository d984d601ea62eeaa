package io.quorate.postgres;

import io.quorate.AccessDeniedException;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.ds.PGSimpleDataSource;

/** The driver's data source without a pool. It reads password files each time, so that the password can change. */
final class DriverDataSource extends PGSimpleDataSource {
    private static final long serialVersionUID = 1L;

    private static final String INVALID_LOGIN = "28000";

    private @Nullable String passwordFile;

    void readPasswordFrom(Path file) {
        passwordFile = file.toString();
    }

    @Override
    public Connection getConnection() throws SQLException {
        String password = passwordFile == null ? getPassword() : firstLine(Path.of(passwordFile));
        if (password != null) {
            return logIn(password);
        }
        Set<Optional<String>> ofHosts = pgpassPasswords();
        if (ofHosts.size() == 1) {
            return logIn(ofHosts.iterator().next().orElse(null));
        }
        // The driver sends one password to all hosts, and a host must not get that of another.
        try {
            return logIn(null);
        } catch (SQLException e) {
            throw withHint(e, "the JDBC driver needs the same password for all hosts in .pgpass or PGPASSFILE");
        }
    }

    private Connection logIn(@Nullable String password) throws SQLException {
        try {
            return getConnection(getUser(), password);
        } catch (SQLException e) {
            boolean hasTrailingSpace = password != null && !password.equals(password.stripTrailing());
            throw hasTrailingSpace ? withHint(e, "the password has trailing spaces, which count as part of it") : e;
        }
    }

    private static SQLException withHint(SQLException failure, String hint) {
        // Class 42 is a missing privilege, which the server checks after the password.
        boolean isFailedLogin = !SqlFailures.stateOf(failure).startsWith("42")
                && SqlFailures.explain(failure, "") instanceof AccessDeniedException;
        return isFailedLogin ? new SQLException(hint, failure.getSQLState(), failure) : failure;
    }

    private static @Nullable String firstLine(Path file) throws SQLException {
        try {
            return BackendText.decode(Files.readAllBytes(file))
                    .lines()
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            throw new SQLException("the password file cannot be read", INVALID_LOGIN, e);
        } catch (IllegalArgumentException e) {
            throw new SQLException("the password file " + e.getMessage(), INVALID_LOGIN);
        }
    }

    /** Asks the driver for each host's entry in .pgpass. By itself, it looks for the whole list as one host name. */
    private Set<Optional<String>> pgpassPasswords() {
        Properties login = new Properties();
        Optional.ofNullable(getUser()).ifPresent(user -> login.setProperty("user", user));
        String database = URLEncoder.encode(String.valueOf(getDatabaseName()), StandardCharsets.UTF_8);
        Set<Optional<String>> passwords = new HashSet<>();
        for (int i = 0; i < getServerNames().length; i++) {
            String url = "jdbc:postgresql://" + getServerNames()[i] + ":" + getPortNumbers()[i] + "/" + database;
            passwords.add(Optional.ofNullable(Driver.parseURL(url, login)).map(found -> found.getProperty("password")));
        }
        return passwords;
    }
}
