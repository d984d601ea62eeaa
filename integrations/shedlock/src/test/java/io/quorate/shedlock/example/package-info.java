/** The first example of the guide. It has its own package, so that it needs the same imports as an application. */
@NullMarked
package io.quorate.shedlock.example;

import org.jspecify.annotations.NullMarked;
