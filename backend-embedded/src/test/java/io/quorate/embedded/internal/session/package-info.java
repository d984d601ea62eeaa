/** Tests of the session front end. */
@NullMarked
package io.quorate.embedded.internal.session;

import org.jspecify.annotations.NullMarked;
