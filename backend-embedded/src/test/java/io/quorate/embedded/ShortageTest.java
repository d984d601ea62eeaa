package io.quorate.embedded;

import io.quorate.suite.testing.ShortageContract;
import io.quorate.support.Full;

@Full
final class ShortageTest extends ShortageContract implements OnThreeMembers {}
