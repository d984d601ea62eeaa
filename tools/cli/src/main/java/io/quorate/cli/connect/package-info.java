/**
 * Turns the common options into a client. Each {@code Subcommand} asks the {@code Invocation} for it. That checks the
 * URI, applies the {@code Credentials}, and lets {@code PlaceCheck} refuse a namespace that looks mistyped.
 */
@NullMarked
package io.quorate.cli.connect;

import org.jspecify.annotations.NullMarked;
