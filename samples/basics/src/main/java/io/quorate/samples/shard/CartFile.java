package io.quorate.samples.shard;

import io.quorate.OwnershipLostException;
import io.quorate.shard.Shard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The carts of one shard: a log on a disk that all instances share.
 *
 * <p>Each line begins with the fencing token of its writer. An owner begins with a line of its own, and from there on
 * readers ignore lines with smaller tokens: what an instance writes after another one has taken over changes nothing.
 */
final class CartFile implements AutoCloseable {

    private static final String TAB = "\t";

    private final Shard shard;
    private final FileChannel log;
    private final Map<String, String> carts = new ConcurrentHashMap<>();

    private CartFile(Shard shard, FileChannel log) {
        this.shard = shard;
        this.log = log;
    }

    /** Takes the log of a shard over from its last owner. */
    static CartFile open(Path directory, Shard shard) throws IOException {
        Path path = directory.resolve("carts-" + shard.index());
        CartFile file = new CartFile(
                shard,
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND));
        file.append("");
        file.read(path);
        return file;
    }

    private void read(Path path) throws IOException {
        long highest = 0;
        for (String line : Files.readAllLines(path)) {
            String[] parts = line.split(TAB, -1);
            long token = Long.parseLong(parts[0]);
            if (token >= highest) {
                highest = token;
                if (parts.length == 3) {
                    carts.put(parts[1], parts[2]);
                }
            }
        }
    }

    /**
     * Changes a cart.
     *
     * @throws OwnershipLostException if another instance may own the shard by now, so that the change may not count
     */
    void put(String customer, String cart) throws IOException {
        append(TAB + customer + TAB + cart);
        // Checked after the write: as this instance still owns the shard, the next owner will read the line.
        shard.ensureHeld();
        carts.put(customer, cart);
    }

    Optional<String> get(String customer) {
        Optional<String> cart = Optional.ofNullable(carts.get(customer));
        shard.ensureHeld();
        return cart;
    }

    /** Appends a line with one write, so that lines of two writers never mix. */
    private void append(String text) throws IOException {
        log.write(ByteBuffer.wrap((shard.token() + text + "\n").getBytes(StandardCharsets.UTF_8)));
        log.force(false);
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
