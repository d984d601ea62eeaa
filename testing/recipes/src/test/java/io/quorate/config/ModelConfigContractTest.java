package io.quorate.config;

import io.quorate.config.testing.ConfigContract;
import io.quorate.testing.OnModel;

/** The contracts of configurations on the model backend. */
final class ModelConfigContractTest extends ConfigContract implements OnModel {}
