package io.quorate.postgres;

import io.quorate.spi.testing.BackendFixture;

/** Runs a contract suite on a PostgreSQL server, with {@code flushLocks=false}. */
interface OnUnflushedPostgres extends OnPostgres {

    @Override
    default BackendFixture newFixture() {
        return PostgresFixture.unflushed();
    }
}
