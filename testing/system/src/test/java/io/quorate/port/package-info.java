/** Compares the ZooKeeper port of the embedded engine with a stock ZooKeeper server. */
@NullMarked
package io.quorate.port;

import org.jspecify.annotations.NullMarked;
