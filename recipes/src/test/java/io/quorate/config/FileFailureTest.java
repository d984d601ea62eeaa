package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

final class FileFailureTest {

    @Test
    void messageThatOnlyNamesTheFileIsExplained() {
        assertThat(FileFailure.problems(new AccessDeniedException("/etc/shop.last-good")))
                .singleElement()
                .asString()
                .contains("AccessDenied")
                .contains("/etc/shop.last-good")
                .contains("may read it");
    }

    @Test
    void messageWithAReasonIsUnchanged() {
        assertThat(FileFailure.problems(new IOException("it is torn"))).containsExactly("it is torn");
        assertThat(FileFailure.problems(new FileSystemException("/a", null, "Is a directory")))
                .containsExactly("/a: Is a directory");
    }
}
