@NullMarked
package io.quorate.testing.spring;

import org.jspecify.annotations.NullMarked;
