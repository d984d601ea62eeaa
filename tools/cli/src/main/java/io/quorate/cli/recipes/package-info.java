/**
 * The subcommands that show and steer what applications run: locks, jobs, breakers, shards, groups, services, tasks and
 * sessions. Also those that print the audit log and the stored entries.
 */
@NullMarked
package io.quorate.cli.recipes;

import org.jspecify.annotations.NullMarked;
