/** Tests of the ZooKeeper port that need no ZooKeeper client. */
@NullMarked
package io.quorate.embedded.internal.zookeeper;

import org.jspecify.annotations.NullMarked;
