/** Samples of live configuration. */
@NullMarked
package io.quorate.samples.config;

import org.jspecify.annotations.NullMarked;
