/**
 * The recipes on the simulated full engine: random workloads with all faults, and conditions that must hold at any real
 * time.
 *
 * <p>A {@link io.quorate.embedded.sim.recipes.RecipeRun} is one schedule. Its real clients run in simulated processes,
 * which faults pause, disconnect and kill. Workloads determine their actions. Most schedules also have
 * {@linkplain io.quorate.embedded.sim.recipes.ApplicationFault faults of the application}, such as deployments and
 * failing user code. After the faults end, each workload must make progress within a stated time.
 *
 * <p>A {@link io.quorate.embedded.sim.recipes.BackupRun} is a schedule of backups, restores and moves.
 */
@NullMarked
package io.quorate.embedded.sim.recipes;

import org.jspecify.annotations.NullMarked;
