/** A web page for operators: who holds which lock, who leads, and which instance runs which configuration. */
@Incubating
@NullMarked
package io.quorate.inspector;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
