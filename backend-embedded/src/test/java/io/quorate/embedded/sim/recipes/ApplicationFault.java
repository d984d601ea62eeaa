package io.quorate.embedded.sim.recipes;

/** The events that an application meets every week, in addition to the crashes and partitions of the engine. */
public enum ApplicationFault {
    /** An instance is killed, and starts again under its name before its old session has ended. */
    QUICK_RESTART,
    /** A release with other options replaces the instances, one at a time. */
    DEPLOYMENT,
    /** The user's code fails for a time on all instances, as it does while its database is down. */
    USER_CODE_FAILS,
    /** The user's code fails for a time on one instance. */
    USER_CODE_FAILS_ON_ONE,
    /** The user's code hangs for a time on one instance. */
    USER_CODE_HANGS,
    /** The watches of one instance report only the last of many changes. */
    SKIPPED_STATES,
    /** All members of the backend stand still for longer than a session timeout. */
    BACKEND_FROZEN,
    /** No instance reaches the backend for longer than a session timeout, so that all sessions expire. */
    BACKEND_UNREACHABLE
}
