package io.quorate.remote;

import io.quorate.suite.testing.CallerThreadsContract;
import io.quorate.support.Full;

@Full
final class CallerThreadsTest extends CallerThreadsContract implements OnSingleServer {}
