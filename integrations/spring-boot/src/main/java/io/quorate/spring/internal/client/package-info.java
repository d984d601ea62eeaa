/**
 * Chooses the backend and opens the client. Internal.
 *
 * <p>{@code ClientConfiguration} does so from {@code QuorateProperties}. {@code MemberConfiguration} and
 * {@code PostgresConfiguration} offer their backends first. All parts of the starter report a mistake in the setup with
 * {@code StartException}.
 */
@NullMarked
package io.quorate.spring.internal.client;

import org.jspecify.annotations.NullMarked;
