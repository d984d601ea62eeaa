@NullMarked
package io.quorate.internal.client;

import org.jspecify.annotations.NullMarked;
