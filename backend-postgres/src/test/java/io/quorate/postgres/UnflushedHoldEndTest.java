package io.quorate.postgres;

import io.quorate.suite.testing.HoldEndContract;
import io.quorate.support.Full;

@Full
final class UnflushedHoldEndTest extends HoldEndContract implements OnUnflushedPostgres {}
