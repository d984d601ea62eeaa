package io.quorate.embedded.process;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a lock or leadership has one holder at a time, and that each holder has a greater token than the previous
 * one.
 */
final class HeldChecks {

    private final List<String> violations = new ArrayList<>();

    List<String> violations() {
        return violations;
    }

    /** Checks that no periods overlap, and that later holders have greater tokens. */
    void checkAlone(String check, List<Held> all) {
        Map<Long, String> holders = new HashMap<>();
        Held last = null;
        for (Held next : all.stream()
                .filter(held -> held.from() <= held.to())
                .sorted(Comparator.comparingLong(Held::from))
                .toList()) {
            if (last != null && next.from() <= last.to()) {
                violations.add(check + ": " + next + " and " + last + " were held at the same time");
            }
            if (last != null && next.token() < last.token()) {
                violations.add(check + ": " + next + " was held after " + last);
            }
            String other = holders.put(next.token(), next.holder());
            if (other != null && !other.equals(next.holder())) {
                violations.add(check + ": " + next + " has the token of " + other);
            }
            last = last == null || next.to() > last.to() ? next : last;
        }
    }

    /** Checks that the tokens of guarded writes increase. */
    void checkGuarded(List<GuardedWrite> writes) {
        GuardedWrite last = null;
        for (GuardedWrite next : writes.stream()
                .sorted(Comparator.comparingLong(GuardedWrite::revision))
                .toList()) {
            if (last != null && next.held().token() <= last.held().token()) {
                violations.add("ExclusiveLock: " + next + " is committed after " + last);
            }
            last = next;
        }
    }

    /**
     * Checks that a candidate was notified of complete terms, one after another, with increasing tokens. Returns the
     * periods in which it led.
     */
    List<Held> checkTerms(String process, List<String> lines) {
        Map<Long, Held> held = new HashMap<>();
        Set<Long> begun = new HashSet<>();
        long greatest = 0;
        boolean leads = false;
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("!") && words[1].equals("acquired")) {
                long term = Long.parseLong(words[2]);
                if (leads || term <= greatest) {
                    violations.add("ExclusiveLeadership: " + process + " is notified of term " + term + " after term "
                            + greatest + (leads ? ", but not of its loss" : ""));
                }
                leads = true;
                greatest = Math.max(greatest, term);
                begun.add(term);
            } else if (words[0].equals("!") && words[1].equals("lost")) {
                long term = Long.parseLong(words[2]);
                if (!leads || term != greatest) {
                    violations.add("ExclusiveLeadership: " + process + " is notified of the loss of term " + term
                            + " after term " + greatest);
                }
                leads = false;
            } else if (words[0].equals("!") && words[1].equals("led")) {
                long term = Long.parseLong(words[2]);
                if (!begun.contains(term)) {
                    violations.add("ExclusiveLeadership: " + process + " holds term " + term
                            + ", which it was not notified of");
                }
                held.put(term, new Held(process, term, Long.parseLong(words[3]), Long.parseLong(words[4])));
            }
        }
        return List.copyOf(held.values());
    }
}
