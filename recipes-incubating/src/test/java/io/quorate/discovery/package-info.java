@NullMarked
package io.quorate.discovery;

import org.jspecify.annotations.NullMarked;
