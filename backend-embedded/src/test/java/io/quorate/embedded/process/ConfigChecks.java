package io.quorate.embedded.process;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.config.ConfigEntries;
import io.quorate.embedded.sim.Oracle;
import io.quorate.embedded.sim.StoredConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Checks that each watcher of the configuration showed only committed revisions, complete and in order, and finally the
 * last one.
 */
final class ConfigChecks {

    private final Oracle oracle;
    private final List<String> violations = new ArrayList<>();
    private long sightings;

    ConfigChecks(Oracle oracle) {
        this.oracle = oracle;
    }

    List<String> violations() {
        return violations;
    }

    long sightings() {
        return sightings;
    }

    /** Checks the output of a process. Returns the last revision that it showed. */
    long check(String process, List<String> lines) {
        long last = -1;
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("!") && words[1].equals("seen")) {
                sightings++;
                long revision = Long.parseLong(words[2]);
                if (revision <= last) {
                    violations.add("ConfigConsistency: " + process + " shows revision " + revision + " after " + last);
                }
                String committed = committedAt(revision);
                if (!words[3].equals(committed)) {
                    violations.add("ConfigConsistency: " + process + " shows " + words[3] + " of revision " + revision
                            + ", which is " + committed);
                }
                last = revision;
            }
        }
        return last;
    }

    /** Checks that a watcher finally shows the last published revision. */
    void checkLast(String process, long last, long published) {
        if (last < published) {
            violations.add("ConfigConsistency: " + process + " shows revision " + last + " at the end, but " + published
                    + " was published");
        }
    }

    /** The history may have dropped the revision since, so this looks for the index that created it. */
    private String committedAt(long revision) {
        Key key = StoredConfig.keyOf(ConfigSightings.NAME, revision);
        Entry entry = oracle.entryAt(key, oracle.firstShowing(key, 0, oracle.lastIndex(), Objects::nonNull));
        if (entry == null) {
            return revision == 0 ? ConfigSightings.valuesOf(ConfigEntries.EMPTY) : "not committed";
        }
        return ConfigSightings.valuesOf(StoredConfig.of(entry).entries());
    }
}
