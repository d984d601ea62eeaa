@NullMarked
package io.quorate.text;

import org.jspecify.annotations.NullMarked;
