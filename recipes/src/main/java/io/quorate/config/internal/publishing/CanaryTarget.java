package io.quorate.config.internal.publishing;

import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.RolloutPlan;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the instances of a canary, which is a revision that only some instances run. An instance is a session,
 * because several may have the same name.
 */
sealed interface CanaryTarget {

    /** Returns whether an instance may be chosen, and must therefore check the canary. */
    default boolean considers(Instance instance) {
        return true;
    }

    /**
     * Returns the chosen sessions; at least one.
     *
     * @param running the instances to choose from
     * @param witnesses those of them that use the change
     * @param before the sessions that have this canary already
     * @throws InvalidConfigException if the instances are not running
     */
    List<SessionId> choose(List<Instance> running, Witnesses witnesses, List<SessionId> before);

    /** Instances by their owner names or sessions. */
    record Named(List<String> names) implements CanaryTarget {

        @Override
        public boolean considers(Instance instance) {
            return names.stream().anyMatch(name -> matches(name, instance));
        }

        @Override
        public List<SessionId> choose(List<Instance> running, Witnesses witnesses, List<SessionId> before) {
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

    /**
     * A number of the instances that use the change, or a percentage that is rounded up. Instances may use different
     * parts of the change, such as different keys. Each part gets at least one of its users, or the percentage of them.
     * The canary keeps the instances that it has.
     */
    record Share(RolloutPlan.Stage size) implements CanaryTarget {

        @Override
        public List<SessionId> choose(List<Instance> running, Witnesses witnesses, List<SessionId> before) {
            if (witnesses.all().isEmpty()) {
                throw new InvalidConfigException("no instance is running that could receive the canary; start one");
            }
            Set<SessionId> chosen = new LinkedHashSet<>(before);
            chosen.retainAll(running.stream().map(Instance::session).toList());
            // The users of a rare part come first, because they may also cover the common parts.
            witnesses.byPart().values().stream()
                    .distinct()
                    .sorted(Comparator.comparingInt(List::size))
                    .forEach(users -> fill(chosen, users, 1));
            fill(chosen, witnesses.all(), size.amount());
            return List.copyOf(chosen);
        }

        private void fill(Set<SessionId> chosen, List<SessionId> users, int number) {
            long wanted = size.isPercent() ? (users.size() * (long) size.amount() + 99) / 100 : number;
            long missing = wanted - users.stream().filter(chosen::contains).count();
            chosen.addAll(users.stream()
                    .filter(user -> !chosen.contains(user))
                    .limit(Math.max(0, missing))
                    .toList());
        }
    }
}
