package io.quorate;

/**
 * The result of a successful commit.
 *
 * @param revision the commit's sequence number, which is greater than that of every earlier commit in the backend. This
 *     number becomes the {@link Entry#modRevision()} of every entry that the commit created or updated
 */
public record CommitResult(long revision) {}
