@NullMarked
package io.quorate.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
