package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.TestBackends;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MonitorPortTest {

    private final HttpClient client = HttpClient.newHttpClient();
    private final EnsembleMember member;
    private final MonitorPort port;

    MonitorPortTest(@TempDir Path directory) throws IOException {
        this.member = EnsembleMember.of(MemberOptions.load(TestBackends.memberSettings(directory)));
        this.port = MonitorPort.open("127.0.0.1:0", member);
    }

    @AfterEach
    void close() {
        port.close();
        member.close();
    }

    @Test
    void answersFollowTheMemberWhileAnotherClientStalls() throws Exception {
        try (Socket stalled = new Socket(port.uri().getHost(), port.uri().getPort())) {
            stalled.getOutputStream().write('G');
            assertThat(get("live").statusCode()).isEqualTo(200);
            assertThat(get("ready").statusCode()).isEqualTo(503);
            assertThat(get("metrics").body()).contains("quorate_member_ready{member=\"member-1\"} 0.0");

            member.start();

            await().atMost(Duration.ofMinutes(1)).until(() -> get("ready").statusCode() == 200);
            assertThat(get("metrics").body()).contains("quorate_member_ready{member=\"member-1\"} 1.0");
            assertThat(get("readyz").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void unusableAddressIsRefusedByItsOption() {
        assertThatThrownBy(() -> MonitorPort.open("2182", member)).hasMessageContaining("--monitor takes HOST:PORT");
        assertThatThrownBy(() -> MonitorPort.open(port.uri().getAuthority(), member))
                .hasMessageContaining("correct --monitor");
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(port.uri().resolve(path)).build(), HttpResponse.BodyHandlers.ofString());
    }
}
