package io.quorate.testing.spring;

import io.quorate.postgres.PostgresBackend;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spring.QuorateConnectionDetails;
import io.quorate.spring.QuorateDataSource;
import io.quorate.spring.internal.client.MemberSettings;
import io.quorate.spring.internal.client.PostgresConfiguration;
import io.quorate.spring.internal.client.QuorateProperties;
import io.quorate.testing.junit.TestStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.Assert;

/**
 * Decides whether a test runs on PostgreSQL or on a quorum in memory, while Spring creates the test's context.
 *
 * <p>A test must never reach the database of production. So Quorate connects only to a database that the test names in
 * its own {@code quorate.uri}, or in which the test's transactions run. In doubt, the startup fails.
 *
 * <p>A setting is <i>of the test</i> if it is an inlined or dynamic test property, or a system property. A
 * <i>variable</i> is an environment variable. The <i>fence</i> checks a lease within the application's transaction, so
 * it needs Quorate's tables in the same database.
 */
final class PostgresOfTest {

    private static final Pattern POSTGRES_URI = Pattern.compile("(?i)postgres(ql)?:");

    /** Matches a JDBC URL whose host is not the loopback interface. Group 1 is the host. */
    private static final Pattern REMOTE_URL =
            Pattern.compile(":postgresql://(?!(?:localhost|127(?:\\.\\d+){3}|\\[::1])[:/])([^:/,]+)");

    private static final String ADVICE = " Set quorate.uri in the properties of the test: to an empty value for the"
            + " data source, to the URI of a test database, or to embedded: for a quorum in memory without the fence.";

    private final GenericApplicationContext context;

    PostgresOfTest(GenericApplicationContext context) {
        this.context = context;
    }

    /** Returns a new namespace in the test's PostgreSQL, or null if the test runs in memory. */
    @Nullable
    TestStore open() {
        if (!(choose() instanceof PostgresBackend postgres)) {
            return null;
        }
        // Getting this bean runs Flyway and Liquibase, which may create Quorate's tables.
        context.getBean(BackendOfContext.AfterMigrations.class);
        for (String name : context.getBeanNamesForType(DataSource.class)) {
            // The namespace is deleted before the pools close.
            context.getBeanFactory().registerDependentBean(name, TestBackend.BEAN);
        }
        return new TestStore(postgres, postgres::open, "test-" + UUID.randomUUID());
    }

    /** Returns the backend that the test's settings lead to, or null for the quorum in memory. */
    private @Nullable Backend choose() {
        Setting uri = Setting.of(context.getEnvironment(), "quorate.uri");
        if (uri.isOfTest()) {
            return uri.value().isBlank() ? onDataSource() : onUri(uri.value());
        }
        // A variable may come from the developer's shell, so it does not show what production uses.
        boolean namesOtherBackend = !uri.value().isBlank() && !isPostgres(uri.value()) && !uri.isVariable();
        if (namesOtherBackend
                || MemberSettings.anyName(context.getEnvironment()).isPresent()) {
            return null;
        }
        DataSource own = context.getBeanProvider(DataSource.class).getIfUnique(() -> marked().orElse(null));
        if (own == null) {
            Assert.state(
                    context.getBeanNamesForType(DataSource.class).length == 0,
                    "Quorate cannot choose among the data sources. Mark one with @QuorateDataSource." + ADVICE);
            return null;
        }
        refuseRemoteDatabase(own);
        return isPostgres(own) ? besideTransactions(own, uri) : null;
    }

    /** Returns the backend that the application would use, if that is in the database of its transactions. */
    private @Nullable Backend besideTransactions(DataSource own, Setting uri) {
        // The test kit registers CLIENT_BEAN itself, so only another bean can be the application's backend.
        Optional<Backend> bean = Stream.of(context.getBeanNamesForType(Backend.class))
                .filter(name -> !name.equals(TestBackend.CLIENT_BEAN))
                .map(name -> context.getBean(name, Backend.class))
                .findFirst();
        QuorateConnectionDetails details =
                context.getBeanProvider(QuorateConnectionDetails.class).getIfAvailable(() -> uri::value);
        Backend backend = bean.isPresent()
                ? bean.get()
                : details.uri().isBlank() ? create(marked().orElse(own)) : onUri(details.uri());
        if (backend instanceof PostgresBackend && databaseOf(backend).equals(databaseOf(own))) {
            return backend;
        }
        if (backend != null && bean.isEmpty()) {
            backend.close();
        }
        Assert.state(
                !(backend instanceof PostgresBackend) && !uri.isVariable(),
                "The backend of Quorate is not the database of this test, so it may be that of production." + ADVICE);
        return null;
    }

    /**
     * Fails, without connecting, if a file or a variable points the data source at another host. A test container may
     * have replaced that URL, so the host counts only if the data source really has it.
     */
    private void refuseRemoteDatabase(DataSource own) {
        Setting url = Setting.of(context.getEnvironment(), "spring.datasource.url");
        Matcher remote = REMOTE_URL.matcher(url.value());
        Assert.state(
                url.isOfTest()
                        || !remote.find()
                        || !databaseOf(own).contains(remote.group(1).toLowerCase(Locale.ROOT)),
                "A file or a variable sets spring.datasource.url to another host, which may be that of production."
                        + ADVICE);
    }

    private @Nullable Backend onDataSource() {
        DataSource source = marked().orElseGet(context.getBeanProvider(DataSource.class)::getIfAvailable);
        return source != null && isPostgres(source) ? create(source) : null;
    }

    private static @Nullable Backend onUri(String uri) {
        return isPostgres(uri) ? Backends.create(uri) : null;
    }

    private Optional<DataSource> marked() {
        return Stream.of(context.getBeanNamesForType(DataSource.class))
                .filter(name -> context.findAnnotationOnBean(name, QuorateDataSource.class) != null)
                .map(name -> context.getBean(name, DataSource.class))
                .findFirst();
    }

    private Backend create(DataSource source) {
        QuorateProperties.Postgres settings =
                Binder.get(context.getEnvironment()).bindOrCreate("quorate.postgres", QuorateProperties.Postgres.class);
        return PostgresBackend.create(source, PostgresConfiguration.optionsOf(settings));
    }

    private static boolean isPostgres(String uri) {
        return POSTGRES_URI.matcher(uri).lookingAt();
    }

    private static boolean isPostgres(DataSource source) {
        try (Connection connection = source.getConnection()) {
            return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
        } catch (SQLException | RuntimeException e) {
            // A PostgreSQL that is down must fail the start, as in production. A mock has no URL.
            return databaseOf(source).startsWith("postgresql://");
        }
    }

    private static String databaseOf(DataSource source) {
        try (Backend backend = PostgresBackend.create(source)) {
            return databaseOf(backend);
        }
    }

    private static String databaseOf(Backend backend) {
        return backend.address().replaceFirst("\\?schema=\\w+", "");
    }
}
