/**
 * The command {@code quorate}. {@code QuorateCommand} lists the subcommands, runs one, and turns its failure into a
 * message and an exit status.
 *
 * <p>The subcommands are in {@code process}, {@code recipes}, {@code config}, {@code transfer} and {@code server}. All
 * of them reach the backend through {@code connect}, and print through {@code output}.
 */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
