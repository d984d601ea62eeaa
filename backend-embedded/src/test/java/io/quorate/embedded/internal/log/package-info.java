@NullMarked
package io.quorate.embedded.internal.log;

import org.jspecify.annotations.NullMarked;
