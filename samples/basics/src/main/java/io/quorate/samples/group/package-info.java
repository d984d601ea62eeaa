/** Samples of group membership. */
@NullMarked
package io.quorate.samples.group;

import org.jspecify.annotations.NullMarked;
