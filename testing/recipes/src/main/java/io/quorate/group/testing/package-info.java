/** Contracts of groups, and of watchers of groups and leaders, for every backend. */
@NullMarked
package io.quorate.group.testing;

import org.jspecify.annotations.NullMarked;
