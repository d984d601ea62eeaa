package io.quorate.remote.internal.operation;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.internal.request.Dispatcher;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.remote.internal.request.Tickets;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;

/**
 * Lists the children of a key.
 *
 * <p>Tickets are the sequential nodes of a queue. Their names determine their order, so that listing the keys of a
 * queue takes one round trip. Other children are sorted by the zxid that created them, which takes a second one. That
 * one also transfers their values. A listing of names needs no order, and first asks for the number of children,
 * because the client closes its connection at a reply that is too large.
 *
 * <p>{@link ReadOperation} calls {@link #request} for each attempt, on the event loop. Its {@code counts()} returns
 * false after it has failed or repeated the read. The result completes only after the session's watches have delivered
 * the changes of the listed nodes.
 */
public final class ListOperation extends ReadOperation<Listing> {

    private final Key parent;
    private final String path;
    private final Listing.Content content;
    private boolean exists;
    // Rises with each attempt, so that the replies to an earlier one are ignored.
    private int sequence;

    public ListOperation(SessionContext context, Key parent, Listing.Content content, Read mode) {
        super(context, mode);
        this.parent = parent;
        this.path = context.paths().path(parent);
        this.content = content;
    }

    @Override
    public Set<String> reads() {
        return Set.of(path, Dispatcher.children(path));
    }

    @Override
    String node() {
        return path;
    }

    @Override
    void request() {
        int current = ++sequence;
        if (content != Listing.Content.NAMES) {
            requestChildren(current);
            return;
        }
        context.requests().countChildren(this, path, count -> {
            if (current == sequence && count <= Listing.MAX_NAMES) {
                requestChildren(current);
            } else if (current == sequence && counts()) {
                fail(Listing.tooManyNames(parent));
            }
        });
    }

    private void requestChildren(int current) {
        BiConsumer<Code, List<OpResult>> reply = (code, results) -> {
            if (current == sequence && counts()) {
                listed(Replies.outcome(code, results), results);
            }
        };
        context.callerReads().atOnce(this, List.of(Op.getChildren(path)), 0, (code, results) -> {
            if (Replies.isTooLarge(code) && content != Listing.Content.NAMES) {
                context.requests().children(this, path, reply);
            } else {
                reply.accept(code, results);
            }
        });
    }

    private void listed(Code code, List<OpResult> results) {
        if (code == Code.NONODE) {
            exists = parent.isRoot();
            settle(List.of(), List.of());
            return;
        }
        if (code != Code.OK) {
            // A server can have its own limit for the size of a reply.
            boolean isTooLarge =
                    content == Listing.Content.NAMES && (code == Code.BADARGUMENTS || Replies.isTooLarge(code));
            fail(isTooLarge ? Listing.tooManyNames(parent) : Replies.failure(code, "listing " + parent));
            return;
        }
        exists = true;
        List<String> names = Replies.children(results.get(0));
        boolean ticketsOnly =
                names.stream().allMatch(name -> TicketName.parse(name).isPresent());
        if (ticketsOnly && content == Listing.Content.KEYS) {
            settle(Tickets.tickets(parent, names).stream().map(QueueEntry::key).toList(), List.of());
            return;
        }
        List<Key> keys = new ArrayList<>();
        names.forEach(name -> context.paths().childKey(parent, name).ifPresent(keys::add));
        if (content == Listing.Content.NAMES) {
            settle(keys, List.of());
        } else {
            readEntries(keys);
        }
    }

    private void readEntries(List<Key> keys) {
        int current = sequence;
        List<Entry> entries = new ArrayList<>();
        List<Op> reads =
                keys.stream().map(context.paths()::path).map(Op::getData).toList();
        BiConsumer<Op, OpResult> each = (read, found) -> absorb(read.getPath(), found, entries);
        context.callerReads().inChunks(this, reads, () -> current == sequence, each, code -> {
            if (code == Code.OK) {
                ordered(entries);
            } else {
                fail(Replies.failure(code, "listing " + parent));
            }
        });
    }

    private void absorb(String child, OpResult read, List<Entry> entries) {
        if (read instanceof OpResult.GetDataResult found) {
            Stat stat = found.getStat();
            // Caches the version, which saves a look-up if a commit expects this revision.
            context.stripes().observed(child, stat.getMzxid(), stat.getVersion());
            byte[] value = content == Listing.Content.ENTRIES ? found.getData() : null;
            context.paths().key(child).ifPresent(key -> entries.add(PathMapping.entry(key, value, stat)));
        }
    }

    private void ordered(List<Entry> entries) {
        entries.sort(Comparator.comparingLong(Entry::createRevision).thenComparing(Entry::key));
        settle(entries.stream().map(Entry::key).toList(), content == Listing.Content.ENTRIES ? entries : List.of());
    }

    private void settle(List<Key> keys, List<Entry> entries) {
        Listing listing = new Listing(parent, exists, keys, entries);
        Set<String> concerned = new HashSet<>();
        concerned.add(path);
        keys.forEach(key -> concerned.add(context.paths().path(key)));
        context.dispatcher().done(this);
        context.watches().afterRead(concerned, () -> result.settle(listing));
    }
}
