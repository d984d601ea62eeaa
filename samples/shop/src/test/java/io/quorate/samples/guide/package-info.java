/** Examples of the pages about Spring Boot and the Helm chart. They are separate from the shop. */
@NullMarked
package io.quorate.samples.guide;

import org.jspecify.annotations.NullMarked;
