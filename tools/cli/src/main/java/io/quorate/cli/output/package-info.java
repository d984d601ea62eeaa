/**
 * The output for the operator. Results go through {@code Output} to the standard output. {@code Notices} and
 * {@code Dialog} write everything else to the standard error, so that a script can parse the results.
 */
@NullMarked
package io.quorate.cli.output;

import org.jspecify.annotations.NullMarked;
