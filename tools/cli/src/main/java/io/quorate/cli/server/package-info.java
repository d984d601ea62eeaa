/**
 * The subcommands that run a server or look after its members: {@code serve}, {@code inspect}, {@code members},
 * {@code member} and {@code log}.
 */
@NullMarked
package io.quorate.cli.server;

import org.jspecify.annotations.NullMarked;
