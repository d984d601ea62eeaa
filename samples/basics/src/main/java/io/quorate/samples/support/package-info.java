/** Helpers that the samples share. An application needs none of them. */
@NullMarked
package io.quorate.samples.support;

import org.jspecify.annotations.NullMarked;
