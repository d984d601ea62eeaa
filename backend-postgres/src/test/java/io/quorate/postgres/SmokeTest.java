package io.quorate.postgres;

import io.quorate.suite.testing.SmokeContract;

final class SmokeTest extends SmokeContract implements OnPostgres {}
