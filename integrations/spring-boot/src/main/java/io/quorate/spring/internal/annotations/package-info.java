/**
 * Finds and checks annotated methods at startup, and starts their jobs and elections. Internal.
 *
 * <p>{@code AnnotatedMethods} sees each bean, applies {@code MethodRules}, and adds the interceptors of the package
 * {@code calls} to a proxy. {@code RecipeLifecycle} then starts what it has found, and hands that over at shutdown.
 */
@NullMarked
package io.quorate.spring.internal.annotations;

import org.jspecify.annotations.NullMarked;
