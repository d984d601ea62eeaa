/**
 * The embedded backend, which stores Quorate's state inside the processes of your application.
 *
 * <p>Each <i>member</i> stores a copy of the state, and the members together form an <i>ensemble</i>, also called a
 * cluster. The ensemble works while a majority of its voting members, a <i>quorum</i>, are running and connected.
 *
 * <p>Use {@link io.quorate.embedded.EnsembleMember} to run one member in each instance of your application. Use
 * {@link io.quorate.embedded.EmbeddedEnsemble} to run all members in one process, for example in a test.
 */
@NullMarked
package io.quorate.embedded;

import org.jspecify.annotations.NullMarked;
