package io.quorate.discovery;

import io.quorate.discovery.testing.DiscoveryContract;
import io.quorate.testing.OnModel;

/** The contracts of service discovery on the model backend. */
final class ModelDiscoveryContractTest extends DiscoveryContract implements OnModel {}
