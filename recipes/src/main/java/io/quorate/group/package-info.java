/**
 * Groups, which list the running instances of your application.
 *
 * <p>An instance {@linkplain io.quorate.Quorate#joinGroup joins} a group with data that other instances can read, such
 * as its address. It stays listed until it leaves or its session ends. Any client can
 * {@linkplain io.quorate.Quorate#watchGroup watch} a group without being a member. A group provides no mutual
 * exclusion: use a lock or a leader election for that.
 */
@NullMarked
package io.quorate.group;

import org.jspecify.annotations.NullMarked;
