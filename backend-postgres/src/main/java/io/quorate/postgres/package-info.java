/**
 * The backend for PostgreSQL.
 *
 * <p>{@link io.quorate.postgres.PostgresBackend} stores Quorate's state in your database.
 * {@link io.quorate.postgres.PostgresFence} lets the database refuse a commit from a process that has lost its lock.
 *
 * <p>The database server does most of the work: each round trip of a session calls one stored procedure. The resource
 * {@code db/quorate/schema.sql} defines and explains the tables and functions.
 */
@NullMarked
package io.quorate.postgres;

import org.jspecify.annotations.NullMarked;
