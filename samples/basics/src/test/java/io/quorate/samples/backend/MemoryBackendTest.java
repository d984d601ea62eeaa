package io.quorate.samples.backend;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;

/** The contract of backends, on a backend outside the library's packages that uses only the kit. */
@Full
final class MemoryBackendTest extends BackendContract {

    @Override
    public BackendFixture newFixture() {
        return new MemoryFixture();
    }
}
