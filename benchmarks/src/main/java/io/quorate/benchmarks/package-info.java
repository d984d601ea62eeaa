/**
 * Compares Quorate with other systems. {@code Benchmarks} starts a {@code Worker} for each subject and writes the page
 * with the figures.
 */
@NullMarked
package io.quorate.benchmarks;

import org.jspecify.annotations.NullMarked;
