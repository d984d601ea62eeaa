package io.quorate.config;

import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.internal.Printable;
import java.util.Comparator;
import java.util.List;

/** Chooses the instances of a canary. An instance is a session, because several may have the same name. */
sealed interface CanaryTarget {

    /** Returns whether an instance may be chosen, and must therefore check the canary. */
    default boolean considers(Instance instance) {
        return true;
    }

    /**
     * Returns the chosen sessions; at least one.
     *
     * @param running the instances to choose from
     * @param before the sessions that have this canary already
     * @throws InvalidConfigException if the instances are not running
     */
    List<SessionId> choose(List<Instance> running, List<SessionId> before);

    /** Instances by their owner names or sessions. */
    record Named(List<String> names) implements CanaryTarget {

        public Named {
            if (names.isEmpty()) {
                throw new IllegalArgumentException("a canary needs at least one instance");
            }
            names = names.stream().map(Printable::printable).distinct().sorted().toList();
        }

        @Override
        public boolean considers(Instance instance) {
            return names.stream().anyMatch(name -> matches(name, instance));
        }

        @Override
        public List<SessionId> choose(List<Instance> running, List<SessionId> before) {
            return names.stream().map(name -> find(name, running)).distinct().toList();
        }

        private static SessionId find(String name, List<Instance> running) {
            List<SessionId> sessions = running.stream()
                    .filter(instance -> matches(name, instance))
                    .map(Instance::session)
                    .distinct()
                    .toList();
            if (sessions.size() > 1) {
                throw new InvalidConfigException(
                        sessions.size() + " instances are called " + name + "; name one of the sessions " + sessions);
            }
            return sessions.stream()
                    .findFirst()
                    .orElseThrow(() -> new InvalidConfigException("the canary is for " + name
                            + ", but the running instances are "
                            + running.stream().map(Instance::owner).sorted().toList()));
        }

        private static boolean matches(String name, Instance instance) {
            return name.equals(instance.owner())
                    || name.equals(instance.session().toString());
        }
    }

    /** A number of instances, or a percentage that is rounded up. The canary keeps the instances that it has. */
    record Share(int amount, boolean isPercent) implements CanaryTarget {

        public Share {
            if (amount < 1 || (isPercent && amount > 100)) {
                throw new IllegalArgumentException("a canary needs at least 1 instance, or between 1 and 100 percent,"
                        + " but this one has " + amount + (isPercent ? " percent" : ""));
            }
        }

        @Override
        public List<SessionId> choose(List<Instance> running, List<SessionId> before) {
            List<SessionId> sessions = running.stream()
                    .sorted(Comparator.comparing((Instance instance) -> !before.contains(instance.session()))
                            .thenComparing(Instance::owner))
                    .map(Instance::session)
                    .distinct()
                    .toList();
            if (sessions.isEmpty()) {
                throw new InvalidConfigException("no instance is running that could receive the canary; start one");
            }
            long wanted = isPercent ? (sessions.size() * (long) amount + 99) / 100 : amount;
            return sessions.stream()
                    .limit(Math.max(
                            wanted, sessions.stream().filter(before::contains).count()))
                    .toList();
        }
    }
}
