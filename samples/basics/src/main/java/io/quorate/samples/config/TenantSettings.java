package io.quorate.samples.config;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Keeps the settings of all tenants in one configuration, so that even a new tenant's first value is checked. */
public final class TenantSettings {

    record Defaults(int maxUsers) {}

    record Tenant(String name, Optional<Integer> maxUsers) {}

    record Settings(Defaults defaults, Map<String, Tenant> tenants) {
        int maxUsers(Tenant tenant) {
            return tenant.maxUsers().orElse(defaults.maxUsers());
        }
    }

    private TenantSettings() {}

    /**
     * Adds two tenants, fails to add a third, and removes one.
     *
     * @param args the URI of a backend, or nothing for a quorum in this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Quorate quorate = Quorate.builder().ownerName("shop-1").open(args.length == 0 ? "embedded:" : args[0])) {
            ConfigPublisher publisher = quorate.configPublisher("tenants");
            publisher.publish(ConfigUpdate.create().set("defaults/maxUsers", "10"));

            try (ConfigWatcher<Settings> watcher = quorate.watchConfig("tenants", Settings.class)) {
                ConfigUpdate twoTenants = ConfigUpdate.create()
                        .set("tenants/acme/name", "Acme")
                        .set("tenants/acme/maxUsers", "50")
                        .set("tenants/acme-labs/name", "Acme Labs");
                print(watcher, publisher.publish(twoTenants));

                try {
                    publisher.publish(ConfigUpdate.create()
                            .set("tenants/initech/name", "Initech")
                            .set("tenants/initech/maxUsers", "many"));
                } catch (ConfigRefusedException e) {
                    System.out.println("refused: " + e.reasons());
                }

                print(watcher, publisher.publish(removal("acme", publisher.read())));
            }
        }
    }

    /** Removes all keys of a tenant. The update fails if someone has published since the read. */
    private static ConfigUpdate removal(String tenant, ConfigPublisher.Content published) {
        ConfigUpdate update = ConfigUpdate.create().ifRevision(published.revision());
        for (String key : published.entries().keys()) {
            if (key.startsWith("tenants/" + tenant + "/")) {
                update = update.remove(key);
            }
        }
        return update;
    }

    private static void print(ConfigWatcher<Settings> watcher, ConfigPublisher.Publication publication)
            throws InterruptedException {
        Settings settings = watcher.await(now -> now.revision() >= publication.revision(), Duration.ofSeconds(10))
                .value();
        System.out.println(settings.tenants().values().stream()
                .map(tenant -> tenant.name() + ": " + settings.maxUsers(tenant) + " users")
                .sorted()
                .toList());
    }
}
