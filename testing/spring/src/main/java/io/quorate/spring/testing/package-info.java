/** Tests of Spring Boot applications on a quorum in the process of the test. */
@NullMarked
package io.quorate.spring.testing;

import org.jspecify.annotations.NullMarked;
