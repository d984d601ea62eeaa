/** Tests of the connections between members. */
@NullMarked
package io.quorate.embedded.internal.transport;

import org.jspecify.annotations.NullMarked;
