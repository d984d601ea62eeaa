/**
 * Reads class files for the whole starter. Internal.
 *
 * <p>{@code Bytecode} opens a class file, and {@code OperandStack} follows the values through one method.
 * {@code CodeEffects} uses both to find what some methods read and change.
 */
@NullMarked
package io.quorate.spring.internal.bytecode;

import org.jspecify.annotations.NullMarked;
