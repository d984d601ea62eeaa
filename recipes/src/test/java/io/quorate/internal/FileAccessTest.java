package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.recipe.LastGoodFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class FileAccessTest {

    @Test
    void onlyTheGroupsOfThisProcessMayShareAFile(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("prices");
        LastGoodFile file = new LastGoodFile(path, "configuration", "prices", "staging");
        file.write(new byte[1]);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
        assertThat(file.read()).isPresent();
        assertThat(FileAccess.othersMayRead(path)).isFalse();

        assumeTrue(Files.getAttribute(path, "unix:uid").equals(0), "only root can give a file to a foreign group");
        Files.setAttribute(path, "unix:gid", 54_321);

        assertThatThrownBy(file::read).hasMessageContaining("other users may write it");
        assertThat(FileAccess.othersMayRead(path)).isTrue();
    }
}
