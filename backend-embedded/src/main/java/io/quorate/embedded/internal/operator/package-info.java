/**
 * The operator's port: it lets the command line reach a running member, without a setting.
 *
 * <p>The member listens on a free loopback port, and writes an {@link OperatorFile} into its directory. A client proves
 * that it has read that file with the first bytes of each connection, an {@link OperatorRequest}. Only then does the
 * {@link OperatorGate} pass the connection on, either to a server for ZooKeeper's protocol or to a single command.
 */
@NullMarked
package io.quorate.embedded.internal.operator;

import org.jspecify.annotations.NullMarked;
