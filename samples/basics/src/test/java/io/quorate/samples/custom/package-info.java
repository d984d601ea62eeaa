@NullMarked
package io.quorate.samples.custom;

import org.jspecify.annotations.NullMarked;
