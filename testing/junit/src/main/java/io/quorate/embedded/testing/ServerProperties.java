package io.quorate.embedded.testing;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.ZooKeeperPortOptions;
import io.quorate.internal.EscapingLogger;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Translates the system properties by which tests configure ZooKeeper's servers into the options of a port. */
final class ServerProperties {

    private static final Logger log = EscapingLogger.of(ServerProperties.class);

    private final ZooKeeperPortOptions.Builder options = ZooKeeperPortOptions.builder();

    private ServerProperties() {}

    /**
     * Returns the options that the system properties ask for.
     *
     * @throws IllegalArgumentException if a value is not valid, naming the property
     */
    static ZooKeeperPortOptions read() {
        return new ServerProperties().translate();
    }

    private ZooKeeperPortOptions translate() {
        read("jute.maxbuffer", value -> limitRequests(Integer.decode(value)));
        read("zookeeper.DigestAuthenticationProvider.superDigest", options::superDigest);
        read("znode.container.checkIntervalMs", value -> {
            // A server removes a node after half an interval on average, and after a whole one at the latest.
            Duration half = Duration.ofMillis(
                            Math.min(Integer.decode(value), Duration.ofDays(1).toMillis()))
                    .dividedBy(2);
            options.containerRemovalDelay(half).ttlRemovalDelay(half);
        });
        read(
                "znode.container.maxNeverUsedIntervalMs",
                value -> options.unusedContainerLifetime(Duration.ofMillis(Long.decode(value))));
        return options.build();
    }

    /** Only warns of a value that is too large, because clients read the same property and need it for long replies. */
    private void limitRequests(int bytes) {
        int most = ZooKeeperPortOptions.defaults().maxRequestBytes();
        if (bytes > most) {
            log.warn(
                    "jute.maxbuffer is {}, but the server cannot raise its limit: it closes a connection that sends a"
                            + " request of more than {} bytes; split larger values among several nodes",
                    bytes,
                    most);
        }
        options.maxRequestBytes(Math.min(most, bytes));
    }

    private void read(String name, Consumer<String> option) {
        String value = System.getProperty(name);
        if (value == null) {
            return;
        }
        try {
            option.accept(value.strip());
            options.build();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    printable("the system property " + name + " is not valid: " + e.getMessage()), e);
        }
    }
}
