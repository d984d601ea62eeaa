package io.quorate.postgres;

import io.quorate.suite.testing.SmokeContract;
import io.quorate.support.Gate;

@Gate
final class UnflushedSmokeTest extends SmokeContract implements OnUnflushedPostgres {}
