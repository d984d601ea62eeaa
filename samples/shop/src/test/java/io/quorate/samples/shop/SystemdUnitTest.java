package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.support.Full;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks the unit of the archive without a running systemd, so its filter of system calls is not applied. */
@Full
@Isolated
final class SystemdUnitTest {

    private final Shell shell;
    private final Path root;

    SystemdUnitTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        this.shell = Shell.in(directory);
        this.root = new Image(shell).root;
        shell.run("cp -R archive \"$1/opt/quorate\"", root);
    }

    @Test
    void systemdAcceptsTheUnitAndRatesItAsHardened() {
        String analyze = "run-in-root \"$1\" rw host -- systemd-analyze $2 /opt/quorate/systemd/quorate.service";

        assertThat(shell.run(analyze, root, "verify")).isEmpty();
        System.out.println(shell.run(analyze, root, "security --offline=true --threshold=20"));
    }

    @Test
    void commandServesOnAReadOnlyRootAndStopsCleanly() throws Exception {
        shell.run("""
                install -d -o 999 -m 700 state private-tmp
                mkdir dns "$1/etc/quorate"
                echo 127.0.0.1 localhost >dns/hosts
                cd "$1/etc/quorate"
                openssl rand -hex 32 >key
                chown 999 key
                chmod 600 key
                printf '%s\\n' cluster=shop member=1 member.1=127.0.0.1:7400 bootstrap=true key.file=key \\
                  directory=/var/lib/quorate/data backup.directory=/var/lib/quorate/backups >member.properties""", root);
        Process service = shell.start(Path.of("logs/service.log"), """
                unit() { sed -n "s/^$1=//p" archive/systemd/quorate.service; }
                exec run-in-root "$1" ro localhost dns:/dns:ro private-tmp:/tmp:rw \\
                  state:/var/lib/$(unit StateDirectory):rw -- \\
                  setpriv --reuid=999 --regid=999 --clear-groups --no-new-privs \\
                  env $(unit Environment) sh -c "umask $(unit UMask); exec $(unit ExecStart)"
                """, root);
        try {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> !service.isAlive())
                    .untilAsserted(
                            () -> shell.run("curl --fail http://127.0.0.1:2182/ready; ls state/backups/*.backup"));
            shell.run("quorate --uri zookeeper://127.0.0.1:2181 lock order -- true");

            service.destroy();
            assertThat(service.waitFor()).isZero();
        } finally {
            Shell.kill(service);
        }
    }
}
