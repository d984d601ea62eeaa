package io.quorate.config.testing;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Clients of one configuration, for the contracts that look at it from several sides. */
abstract class OneConfigWorld extends RecipeContract {

    static final String NAME = "shop/orders";
    static final Key ROOT = Key.of("/config/shop~/orders");
    static final Key REVISIONS = Key.of("/config-revisions/shop~/orders");

    /** A small configuration with a rule. */
    record Limits(int min, int max, @DefaultValue("30s") Duration timeout) {}

    static ConfigWatcher.Builder<Limits> limitsWatcher() {
        return limitsWatcher(NAME);
    }

    static ConfigWatcher.Builder<Limits> limitsWatcher(String name) {
        return ConfigWatcher.builder(name, Limits.class)
                .require(limits -> limits.min() <= limits.max(), "min is above max");
    }

    static ConfigUpdate limits(int min, int max) {
        return ConfigUpdate.create().set("min", "" + min).set("max", "" + max);
    }

    static ConfigUpdate uniform(int keys, int value) {
        return ConfigUpdate.replaceAll(entries(keys, value));
    }

    static ConfigEntries entries(int keys, int value) {
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < keys; i++) {
            values.put("values/k" + i, "" + value);
        }
        return ConfigEntries.ofText(values);
    }

    final ConfigPublisher.Publication publish(Quorate client, ConfigUpdate update) {
        return await(client.configPublisher(NAME).publishAsync(update));
    }

    final <T> ConfigSnapshot<T> first(ConfigWatcher<T> watcher) {
        return await(watcher.awaitAsync(any -> true));
    }

    final ConfigPublisher.Status status(ConfigPublisher publisher) {
        return await(publisher.statusAsync());
    }
}
