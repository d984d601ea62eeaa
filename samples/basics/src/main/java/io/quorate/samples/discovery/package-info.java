/** Samples of service discovery. */
@NullMarked
package io.quorate.samples.discovery;

import org.jspecify.annotations.NullMarked;
