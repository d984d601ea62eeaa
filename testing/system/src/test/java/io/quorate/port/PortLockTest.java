package io.quorate.port;

import io.quorate.lock.testing.LockContract;
import io.quorate.support.Full;

/** The contract of locks, with only clients of the ZooKeeper port. */
@Full
final class PortLockTest extends LockContract implements OnPort {}
