package io.quorate.embedded.process;

import io.quorate.embedded.sim.Oracle;
import java.util.Collection;
import java.util.List;

/** Checks that the sessions of dead processes end. */
final class ExpiryChecks {

    private final Oracle oracle;

    ExpiryChecks(Oracle oracle) {
        this.oracle = oracle;
    }

    /**
     * Returns one line for each remaining session of a process that is not alive. These are violations if the processes
     * have been dead for longer than the session timeout.
     *
     * @param alive the name prefixes of the sessions of the living processes
     */
    List<String> leftByTheDead(Collection<String> alive) {
        return oracle.state().sessions().stream()
                .filter(session -> alive.stream().noneMatch(session.ownerName()::startsWith))
                .map(session -> "DeadSessionsExpire: the process of " + session + " died long ago")
                .toList();
    }
}
