package io.quorate.config;

import io.quorate.Key;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;

/** Computes the content of a configuration. If this version does not understand it, the last content remains. */
final class ContentProjection implements Projection<ConfigPublisher.Content> {

    private static final ConfigPublisher.Content NOTHING = new ConfigPublisher.Content(0, ConfigEntries.EMPTY);

    private final ConfigView view;
    private ConfigPublisher.Content latest = NOTHING;

    /** Creates a projection of a configuration that was never published. */
    ContentProjection(Key root) {
        this.view = new ConfigView(root, false);
    }

    @Override
    public ConfigPublisher.Content empty() {
        return NOTHING;
    }

    @Override
    public ConfigPublisher.Content apply(WatchBatch batch) {
        try {
            latest = view.apply(batch);
            return latest;
        } catch (InvalidConfigException e) {
            return latest;
        }
    }
}
