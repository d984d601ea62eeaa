package io.quorate.spring.internal.imports;

import com.zaxxer.hikari.HikariConfig;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Finds a setting of a pool that protects the connection or chooses its server, but that an {@link EarlyDatabase} does
 * not pass to the driver. The import must then not connect by itself, because it would send the password without that
 * protection.
 *
 * <p>Each pool has its own syntax, which only the pool can read reliably. So this class looks for the names of the
 * driver's properties in any spelling, and applies none of them.
 *
 * @param url the JDBC URL that the import would use
 * @param isHikari whether Hikari is the pool, in which case the import applies its map {@code data-source-properties}
 * @param unusedPools the prefixes of the pools whose settings have no effect, such as {@code tomcat}
 */
record PoolProperties(Binder binder, String url, boolean isHikari, List<String> unusedPools) {

    private static final String PREFIX = "spring.datasource";
    private static final String HIKARI_FILE = "hikaricp.configurationFile";
    private static final String DRUID_PROPERTIES = "druid.connectProperties";

    /** Any other name after the prefix may belong to a second data source, which the import does not use. */
    private static final String POOL = "(?:hikari|tomcat|dbcp2|oracleucp|druid|c3p0|agroal|xa)";

    /** The group is the key in a map of properties for the driver. It is empty if one string has all of them. */
    private static final Pattern FOR_DRIVER =
            Pattern.compile(POOL + "?(?:connect|connection|connectionfactory|datasource|db|jdbc|xa)?properties(.*)");

    private static final Pattern URL_OF_POOL = Pattern.compile("(?:druid|c3p0|agroal)(?:jdbc)?url");
    private static final Pattern PROTECTION =
            Pattern.compile("ssl(?!responsetimeout).*|gssencmode|channelbinding|requireauth");
    private static final Pattern NO_DEMAND = Pattern.compile("(?i)disable|allow|prefer|false");
    private static final Pattern SERVER =
            Pattern.compile("url|socketfactory|pghost|pgport|(?:servername|portnumber)s?\\d*");

    /** Returns the name of such a setting. Its value may contain a secret. */
    Optional<String> firstUnapplied() {
        Map<String, String> settings =
                binder.bind(PREFIX, Bindable.mapOf(String.class, String.class)).orElseGet(Map::of);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            if (isUnapplied(lettersAndDigits(setting.getKey()), setting.getValue())) {
                return Optional.of(PREFIX + "." + setting.getKey());
            }
        }
        // Druid and Hikari each read one system property.
        if (anyMatters(binder.bind("druid.connect-properties", String.class).orElseGet(() -> ""))) {
            return Optional.of(DRUID_PROPERTIES);
        }
        boolean hasFile = isHikari
                && binder.bind("hikaricp.configuration-file", String.class).isBound();
        return hasFile && HikariFile.anyMatters(this) ? Optional.of(HIKARI_FILE) : Optional.empty();
    }

    private boolean isUnapplied(String name, String value) {
        if (unusedPools.stream().anyMatch(name::startsWith)) {
            return false;
        }
        Matcher forDriver = FOR_DRIVER.matcher(name);
        if (!forDriver.matches()) {
            return URL_OF_POOL.matcher(name).matches() && matters("url", value);
        }
        String key = forDriver.group(1);
        if (key.isEmpty()) {
            return anyMatters(value);
        }
        return !(isHikari && name.startsWith("hikaridatasourceproperties")) && matters(key, value);
    }

    /** Checks a string such as {@code a=1;b=2}. Some pools also accept the syntax of a properties file. */
    private boolean anyMatters(String properties) {
        return Stream.of(properties.split("[;\\r\\n]"))
                .map(property -> property.strip().split("[\\s=:]+", 2))
                .anyMatch(parts -> matters(lettersAndDigits(parts[0]), parts.length > 1 ? parts[1] : ""));
    }

    private boolean matters(String key, String value) {
        boolean isInUrl = key.equals("url")
                ? value.equals(url)
                : List.of(url.split("[?&]")).contains(key + "=" + value);
        boolean protects =
                PROTECTION.matcher(key).matches() && !NO_DEMAND.matcher(value).matches();
        return !isInUrl && (protects || SERVER.matcher(key).matches());
    }

    /** Makes all spellings of a name equal, also those of environment variables. */
    private static String lettersAndDigits(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** A class of its own, because the application may have another pool. */
    private static final class HikariFile {
        static boolean anyMatters(PoolProperties pool) {
            // The constructor reads the file.
            HikariConfig file = new HikariConfig();
            return file.getDataSourceClassName() != null
                    || file.getDataSourceProperties().entrySet().stream()
                            .anyMatch(property -> pool.anyMatters(property.toString()));
        }
    }
}
