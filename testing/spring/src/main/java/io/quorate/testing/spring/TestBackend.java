package io.quorate.testing.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.Backend;
import io.quorate.spring.internal.client.PostgresConfiguration;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.Sweep;
import io.quorate.testing.junit.TestEnsemble;
import io.quorate.testing.junit.TestStore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** The backend that all instances of a test's application share: PostgreSQL, or else a quorum in memory. */
final class TestBackend implements AutoCloseable {

    static final String BEAN = "quorateTestBackend";
    static final String CLIENT_BEAN = "quorateBackend";

    private static final int MEMBERS = 3;

    private final @Nullable TestStore store;
    private final @Nullable TestEnsemble ensemble;

    private TestBackend(@Nullable TestStore store) {
        this.store = store;
        this.ensemble = store == null ? TestEnsemble.start(MEMBERS) : null;
    }

    static TestBackend choose(GenericApplicationContext context) {
        boolean mayUsePostgres = ClassUtils.isPresent("io.quorate.postgres.PostgresBackend", context.getClassLoader())
                && context.getEnvironment().getProperty("quorate.enabled", Boolean.class, true);
        return new TestBackend(mayUsePostgres ? new PostgresOfTest(context).open() : null);
    }

    /** Registers the bean on which the client of one instance opens its sessions. */
    static void register(GenericApplicationContext context, Supplier<TestBackend> shared, String... dependsOn) {
        context.registerBean(
                CLIENT_BEAN,
                Backend.class,
                () -> Sweep.sharedBackend(shared.get().newClient(context)),
                definition -> {
                    definition.setDependsOn(dependsOn);
                    definition.setPrimary(true);
                });
    }

    private Backend newClient(GenericApplicationContext context) {
        if (store == null) {
            return ensemble().ensemble().backend();
        }
        // The starter accepts quorate.postgres.* only beside a bean of this name.
        context.registerAlias(CLIENT_BEAN, PostgresConfiguration.BACKEND);
        return store.newClient();
    }

    boolean isPostgres() {
        return store != null;
    }

    TestEnsemble ensemble() {
        Assert.state(store == null, "the test runs on PostgreSQL, so it has no ensemble; take a Faults parameter");
        return requireNonNull(ensemble);
    }

    Faults faults() {
        return store == null ? ensemble().faults() : store.faults();
    }

    @Override
    public void close() {
        if (store == null) {
            ensemble().close();
        } else {
            store.close();
        }
    }
}
