package io.quorate.remote;

import io.quorate.recipes.testing.InterruptContract;
import io.quorate.support.Full;

@Full
final class InterruptTest extends InterruptContract implements OnSingleServer {}
