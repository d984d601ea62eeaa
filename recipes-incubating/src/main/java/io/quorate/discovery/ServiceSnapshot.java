package io.quorate.discovery;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.spi.kit.BackendText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The registered instances of a service at one revision. All clients that see a service at the same revision see the
 * same instances.
 *
 * @param revision the revision at which these were the instances; 0 if there are none
 * @param origin where the client has read them
 * @param instances the instances in the order in which they registered. One that has restarted may be listed twice
 *     until the session of its predecessor ends
 * @param invalid how many entries are left out because they cannot be read; the log names them
 */
@Incubating
public record ServiceSnapshot(long revision, Origin origin, List<Instance> instances, int invalid) {

    /** Copies the list. */
    public ServiceSnapshot {
        instances = List.copyOf(instances);
    }

    /** Where the instances were read. */
    public enum Origin {
        /** In the backend, whether or not it is reachable at the moment. */
        BACKEND,
        /**
         * In the {@linkplain ServiceBalancer.Builder#lastGoodFile last good file}, because the backend has not answered
         * yet.
         */
        LAST_GOOD_FILE
    }

    /**
     * An instance of a service.
     *
     * @param endpoint the address at which callers reach it
     * @param zone the zone that it runs in, if it has named one
     * @param weight how many calls it gets in proportion to others
     * @param draining whether it was closed and takes no new calls
     * @param registered the revision at which it registered, which identifies it: one that registers again is another
     *     one
     * @param metadata the texts that it has published for its callers, sorted by name
     */
    public record Instance(
            Endpoint endpoint,
            Optional<String> zone,
            int weight,
            boolean draining,
            long registered,
            Map<String, String> metadata) {

        private static final int MAX_WEIGHT = 1_000;
        private static final int MAX_ZONE_LENGTH = 64;

        /**
         * Checks the zone and the weight, and copies the metadata.
         *
         * @throws IllegalArgumentException if {@link ServiceRegistration.Builder} would refuse the zone or the weight
         */
        public Instance {
            zone.ifPresent(Instance::checkZone);
            checkWeight(weight);
            metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
        }

        static String checkZone(String zone) {
            requireNonNull(zone, "zone");
            if (zone.isBlank() || zone.length() > MAX_ZONE_LENGTH || !BackendText.isPrintable(zone)) {
                throw new IllegalArgumentException("the zone must have 1 to " + MAX_ZONE_LENGTH
                        + " characters, none of them a control character or an invisible one");
            }
            return zone;
        }

        static int checkWeight(int weight) {
            if (weight < 1 || weight > MAX_WEIGHT) {
                throw new IllegalArgumentException("the weight must be 1 to " + MAX_WEIGHT + ", but is " + weight);
            }
            return weight;
        }

        Instance asDraining() {
            return new Instance(endpoint, zone, weight, true, registered, metadata);
        }

        @Override
        public String toString() {
            return BackendText.describe(this);
        }
    }
}
