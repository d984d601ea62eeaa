/** Lists the public API of a module by level, and checks it. */
@NullMarked
package io.quorate.api.testing;

import org.jspecify.annotations.NullMarked;
