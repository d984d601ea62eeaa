package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.ZabPeer;

/** The state of a simulated member that the properties check. */
interface ObservedMember {

    /** The position in the member list, counted from 0. */
    int position();

    int id();

    /** Returns a number that changes with each start. */
    long incarnation();

    /** Returns the newest format that its present release knows. */
    int format();

    /** Returns whether there is a protocol core to check. */
    boolean hasPeer();

    /** Returns the protocol core, if there is one. */
    ZabPeer peer();

    boolean isEstablishedLeader();

    long applied();

    WrittenLog written();

    /** Returns the data on disk after a power failure. */
    DurableImage disk();
}
