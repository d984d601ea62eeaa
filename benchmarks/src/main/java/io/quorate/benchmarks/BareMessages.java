package io.quorate.benchmarks;

import io.quorate.support.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Three processes that exchange the messages of a replicated write and do nothing else, which shows the least that a
 * member of ZAB or Raft needs.
 *
 * <p>A client in a follower's process sends a request to the leader. The leader proposes it to both followers, and
 * tells both that it is committed once two members have it. A process that reads several messages at once answers them
 * with one write. With a {@link BareLog}, a member has a proposal only when it has forced it. Then the leader also
 * acknowledges its own copy, as Quorate's does, and a follower with both copies needs no commit.
 */
final class BareMessages implements Service, Client {

    private static final byte REQUEST = 0;
    private static final byte PROPOSAL = 1;
    private static final byte ACKNOWLEDGEMENT = 2;
    private static final byte COMMIT = 3;

    private static final int FOLLOWERS = 2;
    private static final int MOST_CLIENTS = 64;
    private static final int BUFFER_BYTES = VALUE_SIZE * 1_000;

    /** Handles the messages that have arrived together. */
    @FunctionalInterface
    interface Handler {
        void handle(List<byte[]> messages) throws IOException;
    }

    private final Semaphore[] committed = new Semaphore[MOST_CLIENTS];
    private final ByteArrayOutputStream requests = new ByteArrayOutputStream();
    private final OutputStream toLeader;
    private int clients;

    BareMessages(boolean logs) throws IOException {
        Arrays.setAll(committed, i -> new Semaphore(0));
        int port = FreePorts.find(1).get(0);
        for (String role : List.of("leader", "follower")) {
            Process peer = Processes.java(BareMessages.class, List.of(role, port, logs))
                    .start();
            peer.getInputStream().read();
        }
        toLeader = new Follower(port, logs, client -> committed[client].release()).toLeader;
    }

    /**
     * Runs the leader or a follower without clients. The arguments are the role, the leader's port, and whether it has
     * a log.
     */
    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(args[1]);
        boolean logs = Boolean.parseBoolean(args[2]);
        if (args[0].equals("leader")) {
            ServerSocket listening = new ServerSocket(port, FOLLOWERS, InetAddress.getLoopbackAddress());
            Processes.inBackground(() -> new Leader(listening, logs).start());
        } else {
            new Follower(port, logs, client -> {});
        }
        Processes.awaitParent();
    }

    private static final class Leader {
        private final Socket[] followers = new Socket[FOLLOWERS];
        private final @Nullable BareLog log;

        /**
         * The number of proposals that each member has. The leader is the last one, and has all of them unless it keeps
         * a log.
         */
        private final long[] copies = new long[FOLLOWERS + 1];

        private long acknowledged;
        private long committed;

        Leader(ServerSocket listening, boolean logs) throws IOException {
            // The follower with the clients connects last, and gets each message first.
            for (int i = FOLLOWERS - 1; i >= 0; i--) {
                followers[i] = listening.accept();
                followers[i].setTcpNoDelay(true);
            }
            log = logs ? new BareLog(durable -> handle(FOLLOWERS, durable)) : null;
            copies[FOLLOWERS] = logs ? 0 : Long.MAX_VALUE;
        }

        void start() {
            for (int i = 0; i < FOLLOWERS; i++) {
                int member = i;
                Processes.inBackground(() -> read(followers[member], messages -> handle(member, messages)));
            }
        }

        private synchronized void handle(int member, List<byte[]> messages) throws IOException {
            ByteArrayOutputStream proposed = new ByteArrayOutputStream();
            List<byte[]> proposals = new ArrayList<>();
            for (byte[] message : messages) {
                if (message[0] == REQUEST) {
                    add(PROPOSAL, message, proposed);
                    proposals.add(message);
                } else {
                    copies[member] = member == FOLLOWERS ? copies[member] + 1 : countIn(message);
                }
            }
            if (log != null && !proposals.isEmpty()) {
                log.append(proposals);
            }
            long[] sorted = copies.clone();
            Arrays.sort(sorted);
            long before = committed;
            committed = sorted[1];
            if (member == FOLLOWERS && copies[member] > committed) {
                acknowledged = copies[member];
                add(ACKNOWLEDGEMENT, counting(acknowledged), proposed);
            }
            for (int i = 0; i < FOLLOWERS; i++) {
                ByteArrayOutputStream answers = new ByteArrayOutputStream();
                proposed.writeTo(answers);
                if (committed > before && Math.min(acknowledged, copies[i]) < committed) {
                    add(COMMIT, counting(committed), answers);
                }
                if (answers.size() > 0) {
                    answers.writeTo(followers[i].getOutputStream());
                }
            }
        }
    }

    /** Acknowledges what the leader proposes, and reports what is committed by its client's number. */
    private static final class Follower {
        private final OutputStream toLeader;
        private final IntConsumer onCommit;
        private final @Nullable BareLog log;
        private final ArrayDeque<byte[]> uncommitted = new ArrayDeque<>();

        // Numbers of proposals.
        private long copies;
        private long leadersCopies;
        private long committed;

        Follower(int port, boolean logs, IntConsumer onCommit) throws IOException {
            Socket leader = new Socket(InetAddress.getLoopbackAddress(), port);
            leader.setTcpNoDelay(true);
            this.toLeader = leader.getOutputStream();
            this.onCommit = onCommit;
            this.log = logs ? new BareLog(this::acknowledge) : null;
            Processes.inBackground(() -> read(leader, this::handle));
        }

        private synchronized void handle(List<byte[]> messages) throws IOException {
            List<byte[]> proposals = new ArrayList<>();
            for (byte[] message : messages) {
                if (message[0] == PROPOSAL) {
                    proposals.add(message);
                    uncommitted.add(message);
                } else if (message[0] == COMMIT) {
                    commit(countIn(message));
                } else {
                    leadersCopies = countIn(message);
                    commit(Math.min(copies, leadersCopies));
                }
            }
            if (!proposals.isEmpty() && log != null) {
                log.append(proposals);
            } else if (!proposals.isEmpty()) {
                acknowledge(proposals);
            }
        }

        private void acknowledge(List<byte[]> proposals) throws IOException {
            byte[] answer;
            synchronized (this) {
                copies += proposals.size();
                commit(Math.min(copies, leadersCopies));
                answer = counting(copies);
            }
            answer[0] = ACKNOWLEDGEMENT;
            toLeader.write(answer);
        }

        private void commit(long count) {
            for (; committed < count; committed++) {
                onCommit.accept(uncommitted.remove()[1]);
            }
        }
    }

    /** Returns a message that refers to the first so many proposals. */
    private static byte[] counting(long proposals) {
        return ByteBuffer.allocate(VALUE_SIZE).putLong(Long.BYTES, proposals).array();
    }

    private static long countIn(byte[] message) {
        return ByteBuffer.wrap(message).getLong(Long.BYTES);
    }

    /** Reads messages until the connection ends. */
    private static void read(Socket socket, Handler handler) throws IOException {
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        int length = 0;
        for (int read = 0; read >= 0; read = in.read(buffer, length, BUFFER_BYTES - length)) {
            length += read;
            int whole = length - length % VALUE_SIZE;
            List<byte[]> messages = new ArrayList<>();
            for (int from = 0; from < whole; from += VALUE_SIZE) {
                messages.add(Arrays.copyOfRange(buffer, from, from + VALUE_SIZE));
            }
            handler.handle(messages);
            System.arraycopy(buffer, whole, buffer, 0, length - whole);
            length -= whole;
        }
    }

    private static void add(byte kind, byte[] message, ByteArrayOutputStream answers) {
        message[0] = kind;
        answers.write(message, 0, VALUE_SIZE);
    }

    @Override
    public Client client(int number) {
        return this;
    }

    /** A cycle needs at least one exchange, because a release can travel with the next request. */
    @Override
    public synchronized Load.Operation lock(String name, BooleanSupplier whileHeld) {
        int number = clients++ % MOST_CLIENTS;
        byte[] message = new byte[VALUE_SIZE];
        message[1] = (byte) number;
        return () -> {
            exchange(message);
            return whileHeld.getAsBoolean();
        };
    }

    @Override
    public void commit() throws Exception {
        exchange(new byte[VALUE_SIZE]);
    }

    private void exchange(byte[] message) throws IOException, InterruptedException {
        synchronized (requests) {
            requests.write(message, 0, VALUE_SIZE);
        }
        // While one thread writes, the requests of the others gather.
        synchronized (toLeader) {
            byte[] all;
            synchronized (requests) {
                all = requests.toByteArray();
                requests.reset();
            }
            if (all.length > 0) {
                toLeader.write(all);
            }
        }
        committed[message[1]].acquire();
    }

    @Override
    public CompletableFuture<?> commitAsync() {
        throw new UnsupportedOperationException("no row needs it");
    }

    @Override
    public void close() {}
}
