package io.quorate.config.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

final class FileFailureTest {

    @Test
    void messageThatOnlyNamesTheFileIsExplained() {
        assertThat(LastGoodConfig.reason(new AccessDeniedException("/etc/shop.last-good")))
                .contains("AccessDenied")
                .contains("/etc/shop.last-good")
                .contains("may read it");
    }

    @Test
    void messageWithAReasonIsUnchanged() {
        assertThat(LastGoodConfig.reason(new IOException("it is torn"))).isEqualTo("it is torn");
        assertThat(LastGoodConfig.reason(new FileSystemException("/a", null, "Is a directory")))
                .isEqualTo("/a: Is a directory");
    }
}
