package io.quorate.embedded.zookeeper;

import io.quorate.embedded.member.Member;
import io.quorate.embedded.member.Serving;
import io.quorate.embedded.session.Interference;
import io.quorate.embedded.tree.Limit;
import io.quorate.embedded.tree.MalformedDataException;
import io.quorate.embedded.tree.Request;
import io.quorate.embedded.tree.Result;
import io.quorate.embedded.tree.SessionView;
import io.quorate.embedded.tree.TreeOp;
import io.quorate.embedded.tree.Txn;
import io.quorate.spi.internal.EscapingLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One connection of a client: first the handshake, then requests, which are answered in their order. Confined to the loop.
 *
 * <p>Writes leave for the leader as soon as they arrive. Every other request is answered from the member's state when everything before it has
 * been answered.
 */
final class Client {

    private static final Logger log = EscapingLogger.of(Client.class);

    /** The range of session time-outs that are granted, as for the sessions of this process. */
    static final long MIN_TIMEOUT_MILLIS = 100;

    static final long MAX_TIMEOUT_MILLIS = 60_000;

    private static final int PING_XID = -2;
    private static final int EVENT_XID = -1;

    /** The state of an event: connected. */
    private static final int CONNECTED = 3;

    /** A connection is read as long as no more requests wait than this, with no more bytes, and no more bytes of replies. */
    private static final int MAX_WAITING = 1_000;

    private static final int MAX_BYTES = 4 << 20;

    private static final int LETTERS = 4;

    private enum Stage {
        NEW,
        OPENING,
        OPEN,
        CLOSING,
        ENDED
    }

    /** A request, and its answer once there is one. */
    private static final class Exchange {
        final int xid;
        final int bytes;
        final long arrivalNanos;

        /** Whether the connection ends after the answer. */
        boolean isLast;

        @Nullable
        Answer answer;

        Exchange(int xid, int bytes, long arrivalNanos) {
            this.xid = xid;
            this.bytes = bytes;
            this.arrivalNanos = arrivalNanos;
        }
    }

    private final MemberClients clients;
    private final ClientSocket socket;
    private final RandomGenerator random;
    private final long connection;
    private final ArrayDeque<Exchange> exchanges = new ArrayDeque<>();
    private final List<ByteBuffer> early = new ArrayList<>(0);
    private final Traffic traffic = new Traffic();
    private Stage stage = Stage.NEW;
    private long session;
    private int timeoutMillis;
    private long signNanos;
    private long heardNanos;
    private long waitingBytes;
    private Identities identities = new Identities(List.of(), new Subtrees(Set.of()));

    Client(MemberClients clients, ClientSocket socket, RandomGenerator random) {
        this.clients = clients;
        this.socket = socket;
        this.random = random;
        this.connection = random.nextLong();
        socket.onSent(this::onSent);
    }

    /** Returns whether a session belongs to a client of a port, and not to this process. */
    static boolean owns(SessionView session) {
        return SessionView.isOfPort(session.ownerName());
    }

    long session() {
        return session;
    }

    Identities identities() {
        return identities;
    }

    String address() {
        return socket.address();
    }

    boolean isSilent() {
        return socket.isSilent();
    }

    ConnectionStatus status() {
        return new ConnectionStatus(
                address(), socket.port(), socket.isReading(), exchanges.size(), session, timeoutMillis, traffic);
    }

    // ---- the end

    /** Ends the connection without a message. The session lives on until it expires. */
    void end() {
        if (stage != Stage.ENDED) {
            stage = Stage.ENDED;
            exchanges.clear();
            early.clear();
            clients.remove(this);
            socket.close();
        }
    }

    /** Ends the connection because of a defect, which must not harm the member. */
    private void fail(Throwable defect) {
        end();
        log.error("closed the connection of a ZooKeeper client at {} after a failure", address(), defect);
    }

    /** Runs a step unless the connection has ended. If it fails, only this connection ends. */
    void run(Runnable step) {
        try {
            if (stage != Stage.ENDED) {
                step.run();
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Ends the connection after everything that was written is sent. */
    private void finish() {
        stage = Stage.ENDED;
        early.clear();
        clients.remove(this);
        socket.closeAfterSending();
    }

    /** Called when the session has expired, or was closed. */
    void sessionEnded() {
        if (stage != Stage.CLOSING) {
            end();
        }
    }

    // ---- what arrives

    void receive(List<ByteBuffer> frames) {
        clients.traffic().countReceived(frames.size());
        traffic.countReceived(frames.size());
        try {
            for (ByteBuffer frame : frames) {
                receive(frame);
            }
            if (stage == Stage.OPEN) {
                giveSignOfLife();
            }
        } catch (MalformedDataException e) {
            socket.refuse(e);
            end();
        } catch (IOException e) {
            log.debug("a ZooKeeper client at {} has left", address(), e);
            end();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        throttle();
    }

    private void receive(ByteBuffer frame) throws IOException {
        switch (stage) {
            case NEW -> {
                clients.greet(this);
                identities = socket.identities(clients.settings().access());
                if (!clients.isRunning()) {
                    end();
                } else if (frame.remaining() == LETTERS) {
                    socket.output().raw(new FourLetterWords(clients, this).answer(frame));
                    finish();
                } else {
                    connect(new RecordInput(frame));
                }
            }
            case OPENING -> early.add(frame);
            case OPEN -> request(new RecordInput(frame));
            default -> {
                // The client has asked for the end, or does not know of it yet.
            }
        }
    }

    /** Writes the replies that had to wait until the client received earlier ones. */
    private void onSent() {
        if (!socket.isOpen()) {
            end();
        }
        run(this::advance);
        throttle();
    }

    /** Has the connection read only as long as not too much waits. */
    private void throttle() {
        socket.setReading(early.isEmpty()
                && exchanges.size() < MAX_WAITING
                && waitingBytes < MAX_BYTES
                && socket.output().pending() < MAX_BYTES);
    }

    // ---- the handshake

    private void connect(RecordInput input) throws IOException {
        int unusedVersion = input.int32();
        long seen = input.int64();
        long timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, Math.min(MAX_TIMEOUT_MILLIS, input.int32()));
        long id = input.int64();
        byte[] password = input.buffer();
        // Only clients that send this byte understand it in the response.
        boolean withReadOnly = !input.isAtEnd();
        stage = Stage.OPENING;
        Optional<Member> member = clients.member();
        if (member.isEmpty()) {
            end();
            return;
        }
        Runnable next = id == 0
                ? () -> open((int) timeoutMillis, withReadOnly)
                : () -> resume(id, password == null ? new byte[0] : password, withReadOnly);
        long needed = Math.max(seen, id);
        if (needed <= member.get().applied()) {
            next.run();
            return;
        }
        // This member is behind, or the client comes from another ensemble that had the same address.
        member.get()
                .requireServing()
                .confirmReadIndex(latest -> run(() -> {
                    if (latest < needed) {
                        reject(withReadOnly);
                    } else {
                        clients.whenApplied(needed, this, next);
                    }
                }));
    }

    private void open(int timeoutMillis, boolean withReadOnly) {
        byte[] password = new byte[Txn.OpenSession.PASSWORD_BYTES];
        random.nextBytes(password);
        control(
                new Request.OpenSession(password, timeoutMillis, SessionView.PORT_OWNER + address()),
                (index, result) -> {
                    if (result instanceof Result.Done) {
                        begin(index, timeoutMillis, password, withReadOnly);
                    } else {
                        end();
                    }
                });
    }

    private void resume(long id, byte[] password, boolean withReadOnly) {
        if (clients.faults().breaks(id, Interference.Message.CONNECT)) {
            end();
            return;
        }
        Optional<SessionView> known = clients.member()
                .map(Member::state)
                .filter(state -> state.authenticates(id, password))
                .flatMap(state -> state.session(id))
                .filter(Client::owns);
        if (known.isEmpty()) {
            reject(withReadOnly);
            return;
        }
        control(new Request.Claim(id, connection), (index, result) -> {
            if (result instanceof Result.Done) {
                begin(id, known.get().timeoutMillis(), password, withReadOnly);
            } else {
                reject(withReadOnly);
            }
        });
    }

    private void begin(long id, int timeoutMillis, byte[] password, boolean withReadOnly) {
        session = id;
        this.timeoutMillis = timeoutMillis;
        signNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 6;
        heardNanos = clients.ensemble().roundNanos();
        clients.begin(id, this);
        stage = Stage.OPEN;
        respond(timeoutMillis, id, password, withReadOnly);
        List<ByteBuffer> frames = List.copyOf(early);
        early.clear();
        if (!frames.isEmpty()) {
            receive(frames);
        }
    }

    /** Tells the client that its session does not exist any more. */
    private void reject(boolean withReadOnly) {
        respond(0, 0, new byte[Txn.OpenSession.PASSWORD_BYTES], withReadOnly);
        finish();
    }

    private void respond(int timeoutMillis, long id, byte[] password, boolean withReadOnly) {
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

    // ---- requests

    private void request(RecordInput input) {
        int xid = input.int32();
        int type = input.int32();
        if (type == OpCode.PING) {
            reply(PING_XID, output -> ErrorCode.OK);
            return;
        }
        Exchange exchange =
                new Exchange(xid, input.remaining(), clients.ensemble().roundNanos());
        exchanges.add(exchange);
        waitingBytes += exchange.bytes;
        if (ClientWrite.isWrite(type)) {
            write(exchange, type, input);
        } else if (type == OpCode.CLOSE_SESSION) {
            stage = Stage.CLOSING;
            exchange.isLast = true;
            control(
                    new Request.CloseSession(session, false),
                    (index, result) -> answer(exchange, output -> ErrorCode.OK));
        } else if (type == OpCode.AUTH) {
            authenticate(exchange, input);
        } else if (type == OpCode.SYNC) {
            sync(exchange, input);
        } else if (ClientRead.isRead(type)) {
            Identities sender = identities;
            exchange.answer = output -> read(type, input, sender, output);
        } else {
            stage = Stage.CLOSING;
            exchange.isLast = true;
            exchange.answer = UnsupportedRequests.refuse(type, address(), clients);
        }
        advance();
    }

    private int read(int type, RecordInput input, Identities sender, RecordOutput output) {
        Optional<Member> member = clients.member();
        if (member.isEmpty()) {
            return ErrorCode.RUNTIME_INCONSISTENCY;
        }
        Nodes nodes = new Nodes(member.get().state(), sender.subtrees());
        return new ClientRead(this, sender, clients.watches(), nodes).answer(type, input, output);
    }

    private void write(Exchange exchange, int type, RecordInput input) {
        ClientWrite write;
        try {
            write = ClientWrite.read(type, input, identities);
        } catch (MalformedDataException e) {
            exchange.answer = output -> ErrorCode.MARSHALLING_ERROR;
            return;
        }
        exchange.answer = write.refusal();
        Optional<Member> serving = clients.member();
        if (write.needsRoom()
                && serving.filter(member -> member.serving().refusesWrites()).isPresent()) {
            // A server whose disk is full does not answer at all.
            exchange.answer = output -> ErrorCode.SYSTEM_ERROR;
        }
        if (exchange.answer == null && serving.isPresent() && !serving.get().allowsLongPaths()) {
            exchange.answer = write.refusalOfLongPath();
        }
        if (exchange.answer == null) {
            submit(write.ops(), result -> {
                if (clients.faults().breaks(session, Interference.Message.WRITE_REPLY)) {
                    end();
                    return;
                }
                Member member = clients.member().orElseThrow();
                answer(
                        exchange,
                        write.answer(
                                result, clients.lastChanges(), member.state().changedNodes()));
            });
        }
    }

    /** Adds what the client proves to be; the address is known already. The connection ends if the scheme is unknown, as at a server. */
    private void authenticate(Exchange exchange, RecordInput input) {
        int unusedType = input.int32();
        String scheme = input.text();
        byte[] credentials = input.buffer();
        Optional<Identities> proven = clients.settings()
                .access()
                .authenticate(identities, scheme, credentials == null ? new byte[0] : credentials);
        identities = proven.orElse(identities);
        if (proven.isEmpty()) {
            stage = Stage.CLOSING;
            exchange.isLast = true;
        }
        answer(exchange, output -> proven.isPresent() ? ErrorCode.OK : ErrorCode.AUTH_FAILED);
    }

    /** Waits until the member has applied what was committed when the leader was asked, so that later reads show it. */
    private void sync(Exchange exchange, RecordInput input) {
        String path = input.text();
        Answer answer = output -> {
            output.text(path);
            return ErrorCode.OK;
        };
        clients.member()
                .ifPresentOrElse(
                        member -> member.requireServing()
                                .confirmReadIndex(
                                        index -> clients.whenApplied(index, this, () -> answer(exchange, answer))),
                        this::end);
    }

    /** Reminds the leader of the session unless it has heard of it lately. */
    private void giveSignOfLife() {
        if (clients.ensemble().roundNanos() - heardNanos > signNanos) {
            submit(List.of(), result -> {});
        }
    }

    private void submit(List<TreeOp> ops, Consumer<Result> outcome) {
        heardNanos = clients.ensemble().roundNanos();
        control(new Request.Batch(session, connection, identities.all(), ops), (index, result) -> {
            boolean overloaded =
                    result instanceof Result.LimitExceeded exceeded && exceeded.limit() == Limit.WAITING_BYTES;
            if (overloaded || result instanceof Result.Moved || result instanceof Result.SessionGone) {
                end();
            } else {
                outcome.accept(result);
            }
        });
    }

    /** Asks the leader. The reply is dropped if the connection has ended by then. */
    private void control(Request request, Serving.Reply reply) {
        clients.member()
                .ifPresentOrElse(
                        member -> member.requireServing()
                                .control(request, (index, result) -> run(() -> reply.onReply(index, result))),
                        this::end);
    }

    // ---- replies and events

    private void answer(Exchange exchange, Answer answer) {
        exchange.answer = answer;
        advance();
    }

    /** Writes the replies that are due, as long as the client receives them. */
    private void advance() {
        while (socket.output().pending() < MAX_BYTES) {
            Exchange next = exchanges.peek();
            Answer answer = next == null ? null : next.answer;
            if (next == null || answer == null) {
                return;
            }
            exchanges.remove();
            waitingBytes -= next.bytes;
            reply(next.xid, answer);
            long latency = Math.max(0, clients.ensemble().nanos() - next.arrivalNanos);
            clients.traffic().countAnswered(latency);
            traffic.countAnswered(latency);
            if (next.isLast) {
                finish();
            }
        }
    }

    private void reply(int xid, Answer answer) {
        // An answer may send events, which come before it.
        RecordOutput body = clients.scratch();
        // An earlier answer may have failed halfway.
        body.cut(0);
        int error;
        try {
            error = answer.write(body);
        } catch (MalformedDataException e) {
            error = ErrorCode.MARSHALLING_ERROR;
        }
        // Only the refusal of SASL has both an error and a body.
        if (error != ErrorCode.OK && error != ErrorCode.AUTH_FAILED) {
            body.cut(0);
        }
        int begin = header(xid, clients.member().map(Member::applied).orElse(0L), error);
        socket.output().takeAll(body);
        send(begin);
    }

    void sendEvent(int type, String path, long zxid) {
        int begin = header(EVENT_XID, zxid, ErrorCode.OK);
        RecordOutput output = socket.output();
        output.int32(type);
        output.int32(CONNECTED);
        output.text(path);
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
    }
}
