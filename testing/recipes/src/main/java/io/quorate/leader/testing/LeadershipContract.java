package io.quorate.leader.testing;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.Candidate;
import io.quorate.lease.Contender;
import io.quorate.testing.RecipeContract;
import java.util.List;

/**
 * Base of the contracts of latch and election: opens clients on a fixture, and checks that nothing of them remains in
 * the end.
 */
public abstract class LeadershipContract extends RecipeContract {

    static final String NAME = "billing/invoices";

    LeadershipContract() {}

    /** Returns the candidates in the order of the queue. */
    final List<Contender> participants(Candidate candidate) {
        return await(candidate.viewAsync()).all();
    }

    /** Puts an entry of a session where the queue of the candidates would be, so that none can ever stand. */
    final void makeQueueOwned(Quorate client) {
        Commit owned = Commit.builder()
                .createOwned(Key.of("/leaders/billing~/invoices"), Bytes.utf8("in the way"))
                .build();
        await(session(client).commit(owned));
    }
}
