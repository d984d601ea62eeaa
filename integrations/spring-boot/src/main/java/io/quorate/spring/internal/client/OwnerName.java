package io.quorate.spring.internal.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.springframework.core.env.Environment;

/**
 * Names this instance by application, host and process id, because the process id alone is the same in many containers.
 */
final class OwnerName {

    private static final int MAX_LENGTH = 128;

    private OwnerName() {}

    static String of(Environment environment) {
        String application = environment.getProperty("spring.application.name", "application");
        String host = environment.getProperty("HOSTNAME");
        String instance = "@" + (host == null ? localHost() : host) + ":"
                + ProcessHandle.current().pid();
        int room = Math.max(0, MAX_LENGTH - instance.length());
        String name = application.substring(0, Math.min(application.length(), room)) + instance;
        return name.substring(0, Math.min(name.length(), MAX_LENGTH));
    }

    private static String localHost() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown";
        }
    }
}
