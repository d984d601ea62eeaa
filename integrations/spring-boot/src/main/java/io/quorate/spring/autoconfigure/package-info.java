/** The entry points for Spring Boot. An application names them only to exclude them, or to import them in a test. */
@NullMarked
package io.quorate.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
