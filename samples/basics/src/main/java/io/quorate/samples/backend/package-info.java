/** A backend of your own: a store in memory, on the kit for authors of backends. */
@NullMarked
package io.quorate.samples.backend;

import org.jspecify.annotations.NullMarked;
