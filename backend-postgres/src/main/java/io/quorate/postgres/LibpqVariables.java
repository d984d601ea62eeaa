package io.quorate.postgres;

import java.io.File;
import java.lang.module.ModuleDescriptor.Version;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/**
 * Applies the environment variables with which users of {@code psql} protect a connection. The JDBC driver reads none
 * of them. A setting from the URI wins over its variable, and an empty variable counts as unset.
 *
 * <p>The rules are those of libpq; see "Environment Variables" and "SSL Support" in PostgreSQL's manual.
 * {@code PGSSLCERT} and {@code PGSSLKEY} are left out. They demand no protection, and a key that only libpq can read
 * would fail each login.
 */
final class LibpqVariables {

    static final List<String> SSL_MODES = List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    private static final List<String> DEMANDS = List.of("disable", "prefer", "require");

    /** With an older driver, a server can avoid the required way to log in. */
    private static final Version ENFORCING_DRIVER = Version.parse("42.7.12");

    private final Function<String, @Nullable String> environment;
    private final PGSimpleDataSource source;

    /** The data source has the settings of the URI. */
    LibpqVariables(Function<String, @Nullable String> environment, PGSimpleDataSource source) {
        this.environment = environment;
        this.source = source;
    }

    /**
     * @param channelBinding the URI's {@code channel_binding}, if it has one
     * @throws IllegalArgumentException if a setting is malformed, or demands what the driver cannot do
     */
    void apply(@Nullable String channelBinding) {
        require(
                !isSet("PGSERVICE") || source.getSslMode() != null,
                "the service in PGSERVICE may demand TLS, but Quorate reads no service file;"
                        + " set sslmode in the URI, or unset the variable");
        applyServerCheck();
        refuseUnsupported(source.getSslMode() == null ? "prefer" : source.getSslMode());
        if (isRequired("PGGSSENCMODE")) {
            source.setGssEncMode("require");
        }
        if (channelBinding != null) {
            applyChannelBinding(channelBinding);
        } else if (isRequired("PGCHANNELBINDING")) {
            restrictLogin("PGCHANNELBINDING", "channelBinding", "require");
        }
        if (isSet("PGREQUIREAUTH")) {
            restrictLogin("PGREQUIREAUTH", "requireAuth", get("PGREQUIREAUTH"));
        }
    }

    private void applyChannelBinding(String demand) {
        require(DEMANDS.contains(demand), "channel_binding must be one of " + String.join(", ", DEMANDS));
        PGProperty property = PGProperty.forName("channelBinding");
        if (demand.equals("require")) {
            restrictLogin("channel_binding", "channelBinding", demand);
        } else if (property != null) {
            source.setProperty(property, demand);
        }
    }

    private void applyServerCheck() {
        if (source.getSslMode() == null && !inheritedMode().isEmpty()) {
            source.setSslMode(inheritedMode());
        }
        if (source.getSslRootCert() == null && isSet("PGSSLROOTCERT")) {
            source.setSslRootCert(get("PGSSLROOTCERT"));
        }
        String named = source.getSslRootCert();
        String root = named == null || named.isEmpty() ? get("HOME") + "/.postgresql/root.crt" : named;
        if (root.equals("system")) {
            useTrustStore(root.equals(get("PGSSLROOTCERT")) ? "PGSSLROOTCERT=system" : "sslrootcert=system");
        } else if (new File(root).exists()) {
            source.setSslRootCert(root);
            // In this mode, libpq checks the certificate if it has a root certificate. The driver never does.
            if ("require".equals(source.getSslMode())) {
                source.setSslMode("verify-ca");
            }
        }
    }

    private String inheritedMode() {
        String mode = oneOf("PGSSLMODE", SSL_MODES);
        return mode.isEmpty() && get("PGREQUIRESSL").startsWith("1") ? "require" : mode;
    }

    private void useTrustStore(String setting) {
        require(
                source.getSslMode() == null || source.getSslMode().equals("verify-full"),
                setting + " needs sslmode=verify-full, because anyone can get a certificate from a public authority");
        require(
                source.getSslCert() == null && source.getSslKey() == null,
                "the JDBC driver cannot combine " + setting + " with a client certificate;"
                        + " name the file of the root certificate instead");
        source.setSslMode("verify-full");
        source.setSslfactory(DefaultJavaSSLFactory.class.getName());
    }

    private void refuseUnsupported(String mode) {
        require(
                !get("PGSSLNEGOTIATION").equals("direct") || SSL_MODES.indexOf(mode) >= SSL_MODES.indexOf("require"),
                "PGSSLNEGOTIATION=direct needs the sslmode require, verify-ca or verify-full");
        if (mode.startsWith("verify")) {
            refuseUnless("PGSSLCRL", "", "read a certificate revocation list");
            refuseUnless("PGSSLCRLDIR", "", "read a certificate revocation list");
        }
        if (!mode.equals("disable")) {
            // The JDK disables the versions before 1.2.
            refuseUnless("PGSSLMINPROTOCOLVERSION", "(?i)TLSv1(\\.[12])?", "demand a TLS version above 1.2");
            refuseUnless("PGSSLCERTMODE", "allow", "demand or forbid the use of a client certificate");
        }
    }

    private void refuseUnless(String variable, String harmlessPattern, String ability) {
        require(
                !isSet(variable) || get(variable).matches(harmlessPattern),
                variable + " is set, but the JDBC driver cannot " + ability
                        + "; unset the variable for this process to connect without that protection");
    }

    private void restrictLogin(String setting, String property, String value) {
        // The driver's constants would give the version that Quorate was compiled with.
        String description = source.getDescription();
        Version driver = Version.parse(description.substring(description.lastIndexOf(' ') + 1));
        String problem = setting + " needs version " + ENFORCING_DRIVER + " or newer of the JDBC driver, but this is "
                + driver + "; upgrade org.postgresql:postgresql, or remove that setting";
        require(driver.compareTo(ENFORCING_DRIVER) >= 0, problem);
        try {
            source.setProperty(property, value);
        } catch (SQLException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    private boolean isRequired(String variable) {
        return oneOf(variable, DEMANDS).equals("require");
    }

    private String oneOf(String variable, List<String> values) {
        String value = get(variable);
        require(value.isEmpty() || values.contains(value), variable + " must be one of " + String.join(", ", values));
        return value;
    }

    private String get(String variable) {
        String value = environment.apply(variable);
        return value == null ? "" : value;
    }

    private boolean isSet(String variable) {
        return !get(variable).isEmpty();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
