package io.quorate.embedded.internal.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StorageExceptionTest {

    @Test
    void messageIsEscaped() {
        assertThat(new StorageFailedException("line\nline", null)).hasMessageContaining("line\\u000aline");
    }
}
