package io.quorate.samples.backend;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Sampled;

/** The contract of backends, on a backend outside the library's packages that uses only the kit. */
@Sampled
final class MemoryBackendTest extends BackendContract {

    @Override
    public BackendFixture newFixture() {
        return new MemoryFixture();
    }
}
