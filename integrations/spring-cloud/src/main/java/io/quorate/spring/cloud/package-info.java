/** Spring Cloud's circuit breaker factory, discovery clients and service registry on Quorate. */
@NullMarked
package io.quorate.spring.cloud;

import org.jspecify.annotations.NullMarked;
