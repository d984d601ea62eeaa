package io.quorate.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.support.InheritedTenant;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.Test;

class InheritedValuesTest {

    @Test
    void noThreadInheritsTheValuesOfTheStarter() throws Exception {
        try (InheritedTenant tenant = InheritedTenant.set()) {
            try (Quorate quorate = Quorate.open("embedded:");
                    Inspector inspector = Inspector.start(quorate)) {
                assertThat(get(inspector.uri())).startsWith("HTTP/1.1 200");
            }

            assertThat(tenant.heirs()).isEmpty();
        }
    }

    /** The JDK's HTTP clients would start threads of their own. */
    private static String get(URI uri) throws Exception {
        try (Socket socket = new Socket(uri.getHost(), uri.getPort());
                InputStream in = socket.getInputStream()) {
            String request = "GET / HTTP/1.1\r\nHost: " + uri.getAuthority() + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
