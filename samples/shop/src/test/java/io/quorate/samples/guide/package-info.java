/** The first examples of the pages about Spring Boot, as an application beside the shop. */
@NullMarked
package io.quorate.samples.guide;

import org.jspecify.annotations.NullMarked;
