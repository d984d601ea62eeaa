@NullMarked
package io.quorate.samples.clinic;

import org.jspecify.annotations.NullMarked;
