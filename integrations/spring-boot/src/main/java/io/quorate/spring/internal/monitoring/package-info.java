/**
 * Connects Quorate to Actuator and Micrometer. Internal.
 *
 * <p>{@code MonitoringConfiguration} shows the backend in the health endpoint and in meters. In the other direction,
 * {@code RolloutHealth} and {@code RequestObservations} report the application's health and errors to rollouts.
 */
@NullMarked
package io.quorate.spring.internal.monitoring;

import org.jspecify.annotations.NullMarked;
