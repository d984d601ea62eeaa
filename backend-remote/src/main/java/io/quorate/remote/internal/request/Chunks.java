package io.quorate.remote.internal.request;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.Op;

/**
 * Splits the reading of many nodes into requests.
 *
 * <p>A request stays below the limit of the servers, and a reply below the limit of the client, even if the values have
 * grown in the meantime: {@value #MOST} times the largest value is less than the client accepts.
 */
public final class Chunks {

    /** The most nodes in one request. */
    public static final int MOST = 512;

    /** The nodes that one request may always have, so that one large value does not cost many round trips. */
    private static final int MIN_NODES = 64;

    /** An allowance for the header and the metadata of one node in a reply. */
    private static final int NODE_OVERHEAD_BYTES = 256;

    private static final int REPLY_GOAL_BYTES = 4 * 1024 * 1024;

    /** Well below the 1 MiB that a server accepts by default. */
    private static final int REQUEST_GOAL_BYTES = 400_000;

    private Chunks() {}

    /** Returns the number of nodes for one request, given the size of the largest value seen so far. */
    static int count(int largestValue) {
        return Math.max(MIN_NODES, Math.min(MOST, REPLY_GOAL_BYTES / (largestValue + NODE_OVERHEAD_BYTES)));
    }

    /** Splits paths into lists that fit into one request each. */
    public static List<List<String>> of(
            List<String> paths, int largestValue, boolean withChildren, int maxRequestBytes) {
        int goal = Math.min(REQUEST_GOAL_BYTES, maxRequestBytes);
        List<List<String>> chunks = new ArrayList<>();
        List<String> chunk = new ArrayList<>();
        int bytes = 0;
        for (String path : paths) {
            // A character takes up to three bytes in UTF-8, and 16 bytes cover the other fields of a read.
            int size = (path.length() * 3 + 16) * (withChildren ? 2 : 1);
            if (!chunk.isEmpty() && (chunk.size() == count(largestValue) || bytes + size > goal)) {
                chunks.add(chunk);
                chunk = new ArrayList<>();
                bytes = 0;
            }
            chunk.add(path);
            bytes += size;
        }
        if (!chunk.isEmpty()) {
            chunks.add(chunk);
        }
        return chunks;
    }

    /** Returns the request for a chunk: the data of each node, followed by its children if they are wanted. */
    public static List<Op> reads(List<String> chunk, boolean withChildren) {
        List<Op> ops = new ArrayList<>();
        for (String path : chunk) {
            ops.add(Op.getData(path));
            if (withChildren) {
                ops.add(Op.getChildren(path));
            }
        }
        return ops;
    }
}
