/**
 * The subcommands {@code backup}, {@code restore}, {@code move} and {@code recover}. The library does the work, and
 * {@code TransferDialog} asks the operator and says how to continue after a failure.
 */
@NullMarked
package io.quorate.cli.transfer;

import org.jspecify.annotations.NullMarked;
