package io.quorate.config;

import io.quorate.internal.Printable;
import java.util.Comparator;
import java.util.List;

/** Chooses the instances of a canary. */
sealed interface CanaryTarget {

    /**
     * Returns the owner names of the chosen instances; at least one.
     *
     * @param running the names of the running instances, in order
     * @param before the names that the running canary has, if there is one
     * @throws InvalidConfigException if the instances are not running
     */
    List<String> choose(List<String> running, List<String> before);

    /** Instances by their names. */
    record Named(List<String> names) implements CanaryTarget {
        public Named {
            if (names.isEmpty()) {
                throw new IllegalArgumentException("a canary needs at least one instance");
            }
            names = names.stream().map(Printable::printable).distinct().sorted().toList();
        }

        @Override
        public List<String> choose(List<String> running, List<String> before) {
            List<String> absent =
                    names.stream().filter(name -> !running.contains(name)).toList();
            if (!absent.isEmpty()) {
                throw new InvalidConfigException(
                        "the canary is for " + absent + ", but the running instances are " + running);
            }
            return names;
        }
    }

    /** A share of the instances. A canary that grows keeps its instances. */
    record Share(int percent) implements CanaryTarget {
        public Share {
            if (percent < 1 || percent > 100) {
                throw new IllegalArgumentException(
                        "the share of a canary must be between 1 and 100 percent, but is " + percent);
            }
        }

        @Override
        public List<String> choose(List<String> running, List<String> before) {
            if (running.isEmpty()) {
                throw new InvalidConfigException("no instance is running that could receive the canary; start one");
            }
            return running.stream()
                    .sorted(Comparator.comparing(name -> !before.contains(name)))
                    .limit((running.size() * (long) percent + 99) / 100)
                    .sorted()
                    .toList();
        }
    }
}
