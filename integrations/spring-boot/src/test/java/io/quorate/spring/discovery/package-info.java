/** Tests of service discovery in Spring. */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
