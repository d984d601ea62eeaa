/**
 * The subcommand {@code config}. {@code ConfigFormat} turns a file into keys, {@code ConfigChanges} shows how they
 * differ from the stored ones, and {@code ConfigSender} publishes them and waits for the instances.
 */
@NullMarked
package io.quorate.cli.config;

import org.jspecify.annotations.NullMarked;
