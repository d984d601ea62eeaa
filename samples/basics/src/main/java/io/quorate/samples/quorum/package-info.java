/** Samples that run an embedded quorum: failover, growth, several processes and the ZooKeeper port. */
@NullMarked
package io.quorate.samples.quorum;

import org.jspecify.annotations.NullMarked;
