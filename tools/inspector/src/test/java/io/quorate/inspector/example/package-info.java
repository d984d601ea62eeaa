/** The first example of the guide. It has its own package, so that it needs the same imports as an application. */
@NullMarked
package io.quorate.inspector.example;

import org.jspecify.annotations.NullMarked;
