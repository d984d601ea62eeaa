/** Checks that foreign text is escaped in everything that Quorate logs and reports. */
@NullMarked
package io.quorate.text.testing;

import org.jspecify.annotations.NullMarked;
