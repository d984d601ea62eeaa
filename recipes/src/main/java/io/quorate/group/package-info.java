/**
 * Groups: which instances of an application run at the moment.
 *
 * <p>An instance {@linkplain io.quorate.Quorate#joinGroup joins} a group with data that others read, such as its
 * address, and stays listed for as long as its session lives. Any client can {@linkplain io.quorate.Quorate#watchGroup
 * watch} a group without being a member. Membership excludes no one: use a lock or a leadership for that.
 */
@NullMarked
package io.quorate.group;

import org.jspecify.annotations.NullMarked;
