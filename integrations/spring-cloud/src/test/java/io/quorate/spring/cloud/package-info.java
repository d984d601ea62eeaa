/** Tests of service discovery in Spring Cloud. */
@NullMarked
package io.quorate.spring.cloud;

import org.jspecify.annotations.NullMarked;
