package io.quorate.embedded.sim;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/** Mistakes in members and sessions. A random schedule of the whole engine must detect each. */
enum EngineBug {
    /** A member learns of a lost connection before it installs the snapshot that came over it. */
    DISCONNECT_OVERTAKES_MESSAGES(
            "member/PeerLinks.java",
            "protocol.stepAll();",
            "if (arrival instanceof Transport.Arrival.Received) { protocol.stepAll(); }"),
    /** A member that has sent its sessions away still completes the opening of a new one. */
    DRAINED_MEMBER_OPENS_A_SESSION(
            "member/SessionService.java", "controls.clear(); changes.clear(); controlsAt.clear();", "changes.clear();"),
    /** The leader confirms the renewal of a session whose end it has proposed. */
    ENDING_SESSION_IS_RENEWED("member/LeaderDuties.java", "expiry.isGone(session, member.applied())", "false"),
    /** A watch loses a key that one transaction deletes and creates again. */
    WATCH_LOSES_A_RECREATED_KEY(
            "session/WatchView.java",
            "take(changed, state, changes);",
            "if (watched.contains(new NodeChange.Deleted(path))) { remove(changed, state, changes); }"
                    + " else { take(changed, state, changes); }");

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    EngineBug(String source, String right, String wrong) {
        this.mutations =
                Mutation.in("backend-embedded/src/main/java/io/quorate/embedded/internal/", source, right, wrong);
    }
}
