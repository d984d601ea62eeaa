/** The intermediate version of an application that moves from Curator to Quorate. */
@NullMarked
package io.quorate.samples.migration;

import org.jspecify.annotations.NullMarked;
