package io.quorate.postgres;

import io.quorate.suite.testing.CallerThreadsContract;
import io.quorate.support.Gate;

@Gate
final class CallerThreadsTest extends CallerThreadsContract implements OnPostgres {}
