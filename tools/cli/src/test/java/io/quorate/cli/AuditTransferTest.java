package io.quorate.cli;

import static io.quorate.cli.TestBackends.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.AuditRecord;
import io.quorate.Quorate;
import io.quorate.cli.TestBackends.Kind;
import io.quorate.support.Gate;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows an audit log through all three backends. */
@Gate
final class AuditTransferTest {

    private final TestBackends backends = new TestBackends();

    @AfterEach
    void close() throws Exception {
        backends.close();
    }

    private static List<AuditRecord> records(String uri) throws InterruptedException {
        try (Quorate client = Quorate.open(uri)) {
            return client.admin().auditLogAsync().join();
        }
    }

    @Test
    void recordsKeepTheirTimesInARestoreAndAMove(@TempDir Path directory) throws Exception {
        String first = backends.create(Kind.EMBEDDED);
        String second = backends.create(Kind.POSTGRESQL);
        String third = backends.create(Kind.ZOOKEEPER).replace("/shop", "");
        Path file = directory.resolve("backup");
        run(0, "--uri", first, "config", "publish", "limits", "cart=1", "--reason=launch");
        AuditRecord launch = records(first).get(0);

        run(0, "--uri", first, "backup", file);
        run(0, "--uri", second, "restore", file, "--clients-stopped", "--yes", "--reason=lost disk");
        run(0, "--uri", second, "move", "--to", third, "--clients-stopped", "--yes", "--reason=new servers");

        assertThat(records(third))
                .endsWith(launch)
                .extracting(AuditRecord::action, AuditRecord::reason)
                .containsOnlyOnce(tuple("restore", "lost disk"), tuple("move", "new servers"));
    }
}
