package io.quorate.discovery;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.Watcher;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps this instance registered in a service until it is closed.
 *
 * <p>The state is {@link RecipeState#ACTIVE} while callers can see the instance, {@link RecipeState#JOINING} until
 * then, and {@link RecipeState#CLOSING} while it drains. The instance registers again by itself whenever its session
 * has expired or its entry was deleted. A lost connection alone does not remove the instance. If an outage lasts so
 * long that the session may have expired, the state returns to {@code JOINING} before callers can miss the instance.
 * Safe for use by many threads.
 *
 * <p>The backend keeps one empty entry named {@code ~closed} for each service, even after all instances have stopped.
 * Remove it with {@code Admin.delete} when you retire the service.
 */
@Incubating
public interface ServiceRegistration extends RecipeHandle {

    /** The key above all services. */
    Key ROOT = Key.of("/services");

    /**
     * Returns a builder for a registration in the service with the given name.
     *
     * @param endpoint the address at which callers reach this instance
     */
    static Builder builder(String name, Endpoint endpoint) {
        return new Builder(name, endpoint);
    }

    /**
     * Watches all services that have instances, by their names. For tools.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<SortedMap<String, ServiceSnapshot>> watchAll(RecipeHost host) {
        return CachingWatcher.start(
                host,
                "all services",
                ROOT.toString(),
                ROOT,
                Projection.byName(ROOT, key -> new ServiceProjection(key, new CloseMarker(key))));
    }

    /** Returns the address at which callers reach this instance. */
    Endpoint endpoint();

    /**
     * Returns the {@linkplain Instance#registered() revision} that identifies this instance; empty unless it is active.
     */
    OptionalLong registered();

    /**
     * Takes this instance out of the service. Idempotent.
     *
     * <p>Callers that see the change send no new calls. The entry disappears after the {@linkplain Builder#drainTime
     * drain time}, and callers that have missed this time still learn that the instance has left and has not crashed.
     * The future completes when the entry is gone or the session has ended; it never fails. Stop the server after that.
     */
    @Override
    CompletableFuture<Void> closeAsync();

    /**
     * Takes this instance out of the service as {@link #closeAsync()} does, and waits until the drain time is over.
     * Stop the server after that. A call in a callback, on an event loop or by an interrupted thread does not wait.
     * Closing the client does the same for all its registrations.
     */
    @Override
    void close();

    /**
     * Collects the settings of a registration. A setter throws {@link IllegalArgumentException} if its value is out of
     * range. Reusable, but not safe for use by many threads.
     */
    final class Builder {

        private final String name;
        private final Endpoint endpoint;
        private Optional<String> zone = Optional.empty();
        private int weight = 100;
        private Map<String, String> metadata = Map.of();
        private Duration drainTime = Duration.ofSeconds(5);

        private Builder(String name, Endpoint endpoint) {
            this.name = requireNonNull(name, "name");
            this.endpoint = requireNonNull(endpoint, "endpoint");
        }

        /**
         * Sets the zone that the instance runs in, such as {@code eu-west-1b}; 1 to 64 printable characters. Callers
         * prefer instances in their own zone. By default there is none.
         */
        public Builder zone(String zone) {
            this.zone = Optional.of(Instance.checkZone(zone));
            return this;
        }

        /**
         * Sets how many calls this instance gets in proportion to others; 1 to 1,000, 100 by default. An instance with
         * weight 10 gets a tenth of the calls of one with the default.
         */
        public Builder weight(int weight) {
            this.weight = Instance.checkWeight(weight);
            return this;
        }

        /**
         * Sets texts that callers can read, such as a version; none by default. A name has printable characters and no
         * equals sign. All entries together may take 3,000 bytes in UTF-8, counting 11 more for each. Every client can
         * read them, so leave out secrets.
         */
        public Builder metadata(Map<String, String> metadata) {
            this.metadata = ServiceNote.checkMetadata(Map.copyOf(requireNonNull(metadata, "metadata")));
            return this;
        }

        /**
         * Sets how long the instance stays registered after it has been closed, marked as one that takes no new calls;
         * 0 to 1 hour, 5 seconds by default. Callers have this time to notice. With a shorter time, {@code close()}
         * still waits up to 2 seconds for the backend to confirm that the instance leaves.
         */
        public Builder drainTime(Duration drainTime) {
            this.drainTime = Bounds.requireBetween("the drain time", drainTime, Duration.ZERO, Duration.ofHours(1));
            return this;
        }

        /**
         * Begins to register the instance, and returns without waiting. Call it once the server accepts connections.
         *
         * @throws SessionClosedException if the client is closed
         */
        public ServiceRegistration start(RecipeHost host) {
            return GroupRegistration.start(
                    host, name, new Instance(endpoint, zone, weight, false, 0, metadata), drainTime);
        }
    }
}
