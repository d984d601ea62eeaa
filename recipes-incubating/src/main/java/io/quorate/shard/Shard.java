package io.quorate.shard;

import io.quorate.Incubating;
import io.quorate.leader.Leadership;

/**
 * The ownership of one shard, from the moment at which this instance gets it until it is handed over or lost.
 *
 * <p>Each shard keeps the promises of {@link Leadership}: while {@link #isHeld()} is true, no other instance owns the
 * shard, and the token is greater than that of every earlier owner.
 */
@Incubating
public interface Shard extends Leadership {

    /** Returns the number of the shard, counted from 0. */
    int index();
}
