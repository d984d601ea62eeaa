/**
 * Implements {@code spring.config.import=quorate:NAME}. Internal.
 *
 * <p>An import is read twice. Before any bean exists, {@code ImportLoader} runs an {@code EarlyRead}, so that
 * conditions see the values. {@code ConfigImports} then reads it with the client bean, and follows its changes. Each
 * revision passes {@code ImportCodec}, which applies {@code ImportRules} and the check of the package {@code trial}.
 * {@code BeanRefresh} gives accepted changes to the beans.
 */
@NullMarked
package io.quorate.spring.internal.imports;

import org.jspecify.annotations.NullMarked;
