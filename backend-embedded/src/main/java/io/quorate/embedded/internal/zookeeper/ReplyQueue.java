package io.quorate.embedded.internal.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unanswered requests of a ZooKeeper client's connection in their order, and writes its replies and events.
 * The oldest request is <i>due</i> once it has an answer. An <i>xid</i> is the client's number for a request; pings and
 * events have fixed ones. Confined to the ensemble's loop.
 */
final class ReplyQueue {

    private static final int PING_XID = -2;
    private static final int EVENT_XID = -1;

    /** The state of an event: connected. */
    private static final int CONNECTED = 3;

    private static final int MAX_WAITING = 1_000;

    /** A request, and its answer once there is one. */
    static final class Exchange {
        private final int xid;
        private final long arrivalNanos;
        private long bytes;
        private long expectedCost;
        private LongSupplier cost = () -> 0;

        /** Whether the connection ends after the answer. */
        boolean isLast;

        @Nullable
        Answer answer;

        private Exchange(int xid, long arrivalNanos) {
            this.xid = xid;
            this.arrivalNanos = arrivalNanos;
        }
    }

    private final MemberClients clients;
    private final ClientSocket socket;
    private final Traffic traffic;
    private final MemoryBudget memory;
    private final ArrayDeque<Exchange> exchanges = new ArrayDeque<>();
    private long waitingBytes;
    private long waitingCost;

    ReplyQueue(MemberClients clients, ClientSocket socket, Traffic traffic) {
        this.clients = clients;
        this.socket = socket;
        this.traffic = traffic;
        this.memory = clients.resources().memory();
    }

    // ---- requests that wait

    Exchange add(int xid, long arrivalNanos, long bytes) {
        Exchange exchange = new Exchange(xid, arrivalNanos);
        exchanges.add(exchange);
        resize(exchange, bytes);
        return exchange;
    }

    /** Sets the heap that a request takes until its reply is written. */
    void resize(Exchange exchange, long bytes) {
        waitingBytes += bytes - exchange.bytes;
        socket.account().transit(bytes - exchange.bytes);
        exchange.bytes = bytes;
    }

    /** Notes the {@linkplain ClientRead#cost cost} of a read, if it has to wait for earlier requests. */
    void expect(Exchange exchange, LongSupplier cost) {
        if (exchanges.size() > 1) {
            exchange.cost = cost;
            exchange.expectedCost = cost.getAsLong();
            waitingCost += exchange.expectedCost;
        }
    }

    int size() {
        return exchanges.size();
    }

    void clear() {
        exchanges.clear();
    }

    /** Returns whether the client has received enough of the earlier replies for another one. */
    boolean mayWrite() {
        return socket.output().pending() < memory.allowance();
    }

    /** Returns whether another request may begin. */
    boolean hasRoom() {
        return mayWrite() && !isNextDue() && exchanges.size() < MAX_WAITING && waitingBytes < memory.allowance();
    }

    /** Returns whether the waiting reads are so cheap that they can all be answered between two transactions. */
    boolean areReadsCheap() {
        return waitingCost < memory.allowance();
    }

    boolean isNextDue() {
        Exchange next = exchanges.peek();
        return next != null && next.answer != null;
    }

    /** Returns the present cost of the reply that is due. */
    long nextCost() {
        return exchanges.element().cost.getAsLong();
    }

    // ---- writing

    /** Writes the reply that is due, and returns whether the connection ends after it. */
    boolean writeNext() {
        Exchange next = exchanges.remove();
        resize(next, 0);
        waitingCost -= next.expectedCost;
        reply(next.xid, requireNonNull(next.answer));
        long latency = Math.max(0, clients.ensemble().nanos() - next.arrivalNanos);
        clients.traffic().countAnswered(latency);
        traffic.countAnswered(latency);
        return next.isLast;
    }

    void writePong() {
        reply(PING_XID, output -> ErrorCode.OK);
    }

    /** Writes the response to the handshake. */
    void writeSession(int timeoutMillis, long id, byte[] password, boolean withReadOnly) {
        RecordOutput output = socket.output();
        int begin = output.begin();
        output.int32(0);
        output.int32(timeoutMillis);
        output.int64(id);
        output.buffer(password);
        if (withReadOnly) {
            output.flag(false);
        }
        send(begin);
    }

    void writeEvent(int type, String path, long zxid) {
        int begin = header(EVENT_XID, zxid, ErrorCode.OK);
        RecordOutput output = socket.output();
        output.int32(type);
        output.int32(CONNECTED);
        output.text(path);
        send(begin);
    }

    private void reply(int xid, Answer answer) {
        // Build the body separately: an answer may send events, which must precede the reply.
        RecordOutput body = clients.scratch();
        // An earlier answer may have failed halfway.
        body.clear();
        int error;
        try {
            error = answer.write(body);
        } catch (MalformedDataException e) {
            error = ErrorCode.MARSHALLING_ERROR;
        } catch (LimitReachedException e) {
            clients.resources().limits().refused(socket.address(), e.limit);
            error = ErrorCode.MARSHALLING_ERROR;
        }
        // Only the refusal of SASL has both an error and a body.
        if (error != ErrorCode.OK && error != ErrorCode.AUTH_FAILED) {
            body.clear();
        }
        int begin = header(xid, clients.member().map(Member::applied).orElse(0L), error);
        socket.output().takeAll(body);
        send(begin);
    }

    private int header(int xid, long zxid, int error) {
        RecordOutput output = socket.output();
        int begin = output.begin();
        output.int32(xid);
        output.int64(zxid);
        output.int32(error);
        return begin;
    }

    private void send(int begin) {
        socket.output().end(begin);
        clients.traffic().countSent();
        traffic.countSent();
        socket.sendSoon();
        memory.enforce();
    }
}
