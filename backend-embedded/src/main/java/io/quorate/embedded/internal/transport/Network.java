package io.quorate.embedded.internal.transport;

/** Connects the members of one process. Only the thread that runs them may use it. */
@FunctionalInterface
public interface Network {

    /** Creates the transport of a member for one run. */
    Transport endpoint(int member);
}
