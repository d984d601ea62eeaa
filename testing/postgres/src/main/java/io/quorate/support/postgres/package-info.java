/** Real database servers and poolers for tests and benchmarks. */
@NullMarked
package io.quorate.support.postgres;

import org.jspecify.annotations.NullMarked;
