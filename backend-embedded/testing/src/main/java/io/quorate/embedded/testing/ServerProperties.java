package io.quorate.embedded.testing;

import static io.quorate.spi.internal.Printable.printable;

import io.quorate.embedded.ZooKeeperPortOptions;
import java.time.Duration;
import java.util.function.Consumer;

/** Translates the system properties by which tests configure ZooKeeper's servers into the options of a port. */
final class ServerProperties {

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
        // Clients read the same property, and often need more than any server accepts.
        int most = ZooKeeperPortOptions.defaults().maxRequestBytes();
        read("jute.maxbuffer", value -> options.maxRequestBytes(Math.min(most, Integer.decode(value))));
        read("zookeeper.DigestAuthenticationProvider.superDigest", options::superDigest);
        read("znode.container.checkIntervalMs", value -> {
            // A server removes a node after half an interval on average, and after a whole one at the latest.
            Duration half = Duration.ofMillis(
                            Math.min(Integer.decode(value), Duration.ofDays(1).toMillis()))
                    .dividedBy(2);
            options.containerRemovalDelay(half).ttlRemovalDelay(half);
        });
        return options.build();
    }

    private void read(String name, Consumer<String> option) {
        String value = System.getProperty(name);
        if (value == null) {
            return;
        }
        try {
            option.accept(value.strip());
            ZooKeeperPortOptions unused = options.build();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    printable("the system property " + name + " is not valid: " + e.getMessage()), e);
        }
    }
}
