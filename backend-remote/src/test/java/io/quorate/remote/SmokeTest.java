package io.quorate.remote;

import io.quorate.suite.testing.SmokeContract;

final class SmokeTest extends SmokeContract implements OnSingleServer {}
