/** Spring Cloud's discovery client and service registry on the service discovery of Quorate. */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
