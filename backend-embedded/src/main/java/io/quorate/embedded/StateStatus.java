package io.quorate.embedded;

import io.quorate.Incubating;
import io.quorate.embedded.internal.member.Member;

/**
 * The size of the replicated state on a member. The values are equal on all members that have applied the same writes.
 *
 * @param entries the number of entries, with those that recipes create
 * @param bytes the heap that the entries take, estimated
 * @param limitBytes the heap that they may take, which depends on the smallest heap of all members; writes that need
 *     more are refused
 */
@Incubating
public record StateStatus(long entries, long bytes, long limitBytes) {

    static final StateStatus NONE = new StateStatus(0, 0, 0);

    static StateStatus of(Member member) {
        // The root is no entry.
        return new StateStatus(member.state().nodes() - 1, member.state().totalBytes(), member.stateLimit());
    }
}
