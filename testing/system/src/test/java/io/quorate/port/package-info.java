/** Tests the ZooKeeper port of the embedded engine with ZooKeeper's clients, and compares it with a stock server. */
@NullMarked
package io.quorate.port;

import org.jspecify.annotations.NullMarked;
