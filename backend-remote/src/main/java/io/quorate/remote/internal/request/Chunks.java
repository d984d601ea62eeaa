package io.quorate.remote.internal.request;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.zookeeper.Op;

/**
 * Limits the size of one request that reads many nodes atomically. {@link ReadWindow} splits all other reads.
 *
 * <p>A request stays below the limit of the servers, and a reply below the limit of the client, even if the values have
 * grown in the meantime: {@value #MOST} times the largest value is less than the client accepts.
 */
public final class Chunks {

    /** The most nodes in one request. */
    public static final int MOST = 512;

    /** The nodes that one request may always have, so that one large value does not split an atomic read. */
    private static final int MIN_NODES = 64;

    /** An allowance for the header and the metadata of one node in a reply. */
    private static final int NODE_OVERHEAD_BYTES = 256;

    private static final int REPLY_GOAL_BYTES = 4 * 1024 * 1024;

    /** Well below the 1 MiB that a server accepts by default. */
    private static final int REQUEST_GOAL_BYTES = 400_000;

    private Chunks() {}

    /** Returns the number of nodes for one request, given the size of the largest value seen so far. */
    private static int count(int largestValue) {
        return Math.max(MIN_NODES, Math.min(MOST, REPLY_GOAL_BYTES / (largestValue + NODE_OVERHEAD_BYTES)));
    }

    /** Returns how many of the first paths fit into one request for their data; at least one, if there are any. */
    public static int fitting(Collection<String> paths, int largestValue, int maxRequestBytes) {
        int room = requestBytes(maxRequestBytes);
        int fitting = 0;
        for (String path : paths) {
            room -= requestBytes(path);
            if (fitting > 0 && (fitting == count(largestValue) || room < 0)) {
                break;
            }
            fitting++;
        }
        return fitting;
    }

    /** Returns the size that a request should not exceed. */
    static int requestBytes(int maxRequestBytes) {
        return Math.min(REQUEST_GOAL_BYTES, maxRequestBytes);
    }

    /** Returns an upper bound for the bytes that one read takes in a request. */
    static int requestBytes(String path) {
        // A character takes up to three bytes in UTF-8, and 16 bytes cover the other fields of a read.
        return path.length() * 3 + 16;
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
