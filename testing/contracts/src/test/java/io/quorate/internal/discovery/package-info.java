@NullMarked
package io.quorate.internal.discovery;

import org.jspecify.annotations.NullMarked;
