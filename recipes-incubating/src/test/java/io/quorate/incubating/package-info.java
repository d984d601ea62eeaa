@NullMarked
package io.quorate.incubating;

import org.jspecify.annotations.NullMarked;
