/**
 * Codecs for configurations and shared values that are JSON or YAML documents. They need Jackson, which is an optional
 * dependency that you add yourself.
 */
@NullMarked
package io.quorate.config.jackson;

import org.jspecify.annotations.NullMarked;
