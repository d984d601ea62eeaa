/** Tests of Spring Boot applications on a quorum in the process of the test. */
@NullMarked
package io.quorate.testing.spring;

import org.jspecify.annotations.NullMarked;
