@NullMarked
package io.quorate.config.storage;

import org.jspecify.annotations.NullMarked;
