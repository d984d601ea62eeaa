@NullMarked
package io.quorate.group;

import org.jspecify.annotations.NullMarked;
