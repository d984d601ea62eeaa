/**
 * Publishes configurations, at once or as a rollout. Internal.
 *
 * <p>{@code StoredPublisher} starts a {@code Publish} for each update. That sends a {@code CheckRequest} to the running
 * instances, decides by their {@code Answers}, and commits. A {@code RolloutRun} is a series of publishes, each for
 * more instances. Between them, it watches their health, and its {@code ErrorWatch} compares their error rates.
 */
@NullMarked
package io.quorate.config.internal.publishing;

import org.jspecify.annotations.NullMarked;
