/**
 * The auto-configuration classes that Spring Boot loads. You refer to these classes only to exclude them, or to import
 * them in a test.
 */
@NullMarked
package io.quorate.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
