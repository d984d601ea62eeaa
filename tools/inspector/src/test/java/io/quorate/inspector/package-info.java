@NullMarked
package io.quorate.inspector;

import org.jspecify.annotations.NullMarked;
