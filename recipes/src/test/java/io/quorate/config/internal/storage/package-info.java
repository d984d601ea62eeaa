@NullMarked
package io.quorate.config.internal.storage;

import org.jspecify.annotations.NullMarked;
