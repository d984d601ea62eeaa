package io.quorate.postgres;

import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Gate;

/** PostgreSQL keeps the contract of backends. */
@Gate
final class BackendContractTest extends BackendContract implements OnPostgres {}
