/**
 * The backend for PostgreSQL, and transactions that a lease protects.
 *
 * <p>Begin with {@link io.quorate.postgres.PostgresBackend} and {@link io.quorate.postgres.PostgresFence}.
 *
 * <p>The server does most of the work. The resource {@code db/quorate/schema.sql} has its tables and functions, and
 * explains revisions, stamps and epochs. Each exchange of a session is one call of a procedure.
 */
@NullMarked
package io.quorate.postgres;

import org.jspecify.annotations.NullMarked;
