package io.quorate.shard;

import io.quorate.Incubating;
import io.quorate.lease.Contender;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Which instance owned which shard at one revision.
 *
 * <p>A caller of the service sends its request to the owner of the key. The map may be out of date: an instance that
 * does not {@linkplain ShardOwner#shard own} the shard says so, and the caller
 * {@linkplain io.quorate.Watcher#await(java.util.function.Predicate, java.time.Duration) waits} for a newer map.
 *
 * @param revision the revision at which these were the owners
 * @param owners for each shard the instance that owns it, or is about to; empty while there is none. No shards at all
 *     if no instance has ever served them
 */
@Incubating
public record ShardMap(long revision, List<Optional<Contender>> owners) {

    /** Copies the list. */
    public ShardMap {
        owners = List.copyOf(owners);
    }

    /** Returns the number of shards. */
    public int size() {
        return owners.size();
    }

    /**
     * Returns the shard of a key, as {@link #shardOf(String, int)} does.
     *
     * @throws IllegalStateException if no instance has ever served the shards, so that their number is unknown
     */
    public int shardOf(String key) {
        if (owners.isEmpty()) {
            throw new IllegalStateException("no instance has served these shards yet; wait until one does");
        }
        return shardOf(key, owners.size());
    }

    /** Returns the owner of the shard of a key; empty while there is none. */
    public Optional<Contender> ownerOf(String key) {
        return owners.isEmpty() ? Optional.empty() : owners.get(shardOf(key));
    }

    /**
     * Returns the shard of a key: the CRC-32 of its UTF-8 bytes, as in gzip and in {@link CRC32}, modulo the number of
     * shards. This never changes, and programs in other languages can compute it.
     *
     * @param shards the number of shards; positive
     * @throws IllegalArgumentException if the number of shards is not positive
     */
    public static int shardOf(String key, int shards) {
        if (shards < 1) {
            throw new IllegalArgumentException("the number of shards must be positive, but is " + shards);
        }
        CRC32 checksum = new CRC32();
        checksum.update(key.getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() % shards);
    }
}
