/**
 * Takes part in Spring's ahead-of-time (AOT) processing, which runs during the build of an application. Internal.
 *
 * <p>{@code NativeHints} registers the reflection for a native image. {@code BuildTimeSwitches} generates a check that
 * the application starts with the settings of its build. The tests run on a JVM: we have built no native image.
 */
@NullMarked
package io.quorate.spring.internal.aot;

import org.jspecify.annotations.NullMarked;
