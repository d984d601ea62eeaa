/**
 * The subcommands {@code lock} and {@code lead}, which run a child process while they hold a lease.
 *
 * <p>{@code GuardedProcess} stops the {@code ProcessTree} of the child before the lease ends, and passes the
 * {@code Signals} on to it. The {@code Watchdog} kills the tree if this process can no longer do so.
 */
@NullMarked
package io.quorate.cli.process;

import org.jspecify.annotations.NullMarked;
