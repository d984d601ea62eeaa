package io.quorate.config;

import io.quorate.config.testing.ConfigContract;
import io.quorate.testing.OnModel;

/** The contracts of configurations on the model backend. */
final class ModelConfigContractTest extends ConfigContract implements OnModel {

    /** One world takes the long way; the others differ in their delays and not in how much happens. */
    @Override
    protected int publishes() {
        return SEEDS.current() == 1 ? super.publishes() : 60;
    }
}
