package io.quorate.remote;

import io.quorate.suite.testing.HoldEndContract;
import io.quorate.support.Full;

@Full
final class HoldEndTest extends HoldEndContract implements OnSingleServer {}
