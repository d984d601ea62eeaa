/** A web page for operators: who holds which lock, who leads, and which instance runs which configuration. */
@NullMarked
package io.quorate.inspector;

import org.jspecify.annotations.NullMarked;
