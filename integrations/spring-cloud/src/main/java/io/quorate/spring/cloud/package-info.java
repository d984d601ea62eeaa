/** Spring Cloud's discovery clients and service registry on Quorate. */
@Incubating
@NullMarked
package io.quorate.spring.cloud;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
