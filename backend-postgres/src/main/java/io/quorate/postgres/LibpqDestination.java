package io.quorate.postgres;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Applies the environment variables with which libpq chooses a server and a role, or refuses them by name. A setting
 * from the URI wins over its variable, and an empty variable counts as unset.
 */
final class LibpqDestination {

    private static final Pattern SETS_ROLE = Pattern.compile("(?i)(\\s|-c|--)(role|session[-_]authorization)=");

    private final Function<String, @Nullable String> environment;
    private final PGSimpleDataSource source;

    /** The data source has the settings of the URI. */
    LibpqDestination(Function<String, @Nullable String> environment, PGSimpleDataSource source) {
        this.environment = environment;
        this.source = source;
    }

    /**
     * @param leavesPortOpen whether libpq would look for the port outside the URI
     * @param sessionAttributes the URI's {@code target_session_attrs}, if it has one
     * @throws IllegalArgumentException if a setting is malformed, or would lead libpq to another server or role
     */
    void apply(boolean leavesPortOpen, @Nullable String sessionAttributes) {
        require(
                get("PGSERVICE").isEmpty() || (!leavesPortOpen && source.getUser() != null),
                "the service in PGSERVICE may choose the port or the user, but Quorate reads no service file;"
                        + " set the port, the user and sslmode in the URI, or unset the variable");
        require(
                get("PGHOSTADDR").isEmpty() || areAddressesOfHosts(get("PGHOSTADDR")),
                "PGHOSTADDR is not the address of the URI's host, and the JDBC driver cannot obey it;"
                        + " put the address into the URI, or unset the variable");
        require(
                !SETS_ROLE.matcher(get("PGOPTIONS").replace("\\", "")).find(),
                "PGOPTIONS sets the role, but Quorate does not send these options;"
                        + " name the role in the URI, and unset the variable for this process");
        if (leavesPortOpen && !get("PGPORT").isEmpty()) {
            applyPort(get("PGPORT").strip());
        }
        applyLogin();
        if (sessionAttributes != null) {
            applySessionAttributes("target_session_attrs", sessionAttributes);
        } else if (hasSeveralHosts() && !get("PGTARGETSESSIONATTRS").isEmpty()) {
            applySessionAttributes("PGTARGETSESSIONATTRS", get("PGTARGETSESSIONATTRS"));
        }
    }

    private void applyPort(String text) {
        int port = text.matches("\\+?[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        require(port >= 1 && port <= 65_535, "PGPORT must be one port between 1 and 65535; or set the port in the URI");
        source.setPortNumbers(new int[] {port});
    }

    private void applyLogin() {
        String user = source.getUser() == null ? get("PGUSER") : source.getUser();
        // Only null makes the driver use its defaults: the user of the process, and .pgpass.
        source.setUser(user == null || user.isEmpty() ? null : user);
        source.setPassword(get("PGPASSWORD").isEmpty() ? null : get("PGPASSWORD"));
    }

    private void applySessionAttributes(String setting, String value) {
        if (value.equals("read-write") || value.equals("primary")) {
            source.setTargetServerType("primary");
        } else {
            require(
                    value.equals("any") || (value.equals("prefer-standby") && !hasSeveralHosts()),
                    setting + " must be read-write, primary or any, because Quorate writes to the database");
        }
    }

    private boolean areAddressesOfHosts(String list) {
        String[] addresses = list.split(",", -1);
        String[] hosts = source.getServerNames();
        boolean areSame = addresses.length == hosts.length;
        try {
            for (int i = 0; areSame && i < hosts.length; i++) {
                areSame = addresses[i].isEmpty()
                        || InetAddress.getByName(addresses[i]).equals(InetAddress.getByName(hosts[i]));
            }
            return areSame;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private boolean hasSeveralHosts() {
        return source.getServerNames().length > 1;
    }

    private String get(String variable) {
        String value = environment.apply(variable);
        return value == null ? "" : value;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
