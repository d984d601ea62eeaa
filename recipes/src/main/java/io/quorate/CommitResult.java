package io.quorate;

/**
 * A commit that happened.
 *
 * @param revision its position in the total order: the {@code modRevision} of every entry it created or updated
 */
public record CommitResult(long revision) {}
