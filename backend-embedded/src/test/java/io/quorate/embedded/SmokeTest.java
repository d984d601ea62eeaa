package io.quorate.embedded;

import io.quorate.suite.testing.SmokeContract;

final class SmokeTest extends SmokeContract implements OnThreeMembers {}
