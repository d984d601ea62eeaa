package io.quorate.benchmarks;

import io.quorate.support.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

/** Three Ratis peers in processes of their own, with a state machine that does nothing. Ratis has no locks. */
final class RatisPeers implements Service {

    private static final Message VALUE = Message.valueOf("v".repeat(Client.VALUE_SIZE));
    private static final int IN_FLIGHT = 2_000;
    private static final TimeDuration RETRY = TimeDuration.valueOf(10, TimeUnit.MILLISECONDS);

    private final Map<String, Process> processes = new HashMap<>();
    private final RaftGroup group;

    RatisPeers() throws IOException {
        List<Integer> ports = FreePorts.find(3);
        group = group(ports);
        for (int port : ports) {
            List<Integer> arguments = new ArrayList<>(List.of(port));
            arguments.addAll(ports);
            processes.put(id(port), Processes.java(RatisPeers.class, arguments).start());
        }
        leader();
    }

    private static String id(int port) {
        return "peer-" + port;
    }

    private static RaftGroup group(List<Integer> ports) {
        return RaftGroup.valueOf(
                RaftGroupId.valueOf(new UUID(0, 1)),
                ports.stream()
                        .map(port -> RaftPeer.newBuilder()
                                .setId(id(port))
                                .setAddress("127.0.0.1:" + port)
                                .build())
                        .toList());
    }

    private static final class Ignoring extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            updateLastAppliedTermIndex(
                    transaction.getLogEntry().getTerm(),
                    transaction.getLogEntry().getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }

    /** Runs one peer. The arguments are its own port and those of all. */
    public static void main(String[] args) throws IOException {
        List<Integer> ports = List.of(args).stream().map(Integer::valueOf).toList();
        RaftGroup group = group(ports.subList(1, ports.size()));
        RaftPeer peer = group.getPeers().stream()
                .filter(each -> each.getId().toString().equals(id(ports.get(0))))
                .findFirst()
                .orElseThrow();
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, ports.get(0));
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(Processes.DISK.resolve(id(ports.get(0))).toFile()));
        // With the default of 150 to 300 ms, peers on a busy machine change their leader again and again.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1_000, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(1_300, TimeUnit.MILLISECONDS));
        // The default pause between two messages to a follower, 1 ms, slows single writes. Without a pause, many writes
        // share no message.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.valueOf(300, TimeUnit.MICROSECONDS));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new Ignoring())
                .build();
        server.start();
        Processes.awaitParent();
    }

    @Override
    public Client client(int number) {
        return new RatisClient(open());
    }

    private RaftClient open() {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, IN_FLIGHT);
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(group)
                .setRetryPolicy(RetryPolicies.retryForeverWithSleep(RETRY))
                .build();
    }

    @Override
    public Process leader() throws IOException {
        try (RaftClient client = open()) {
            String leader = client.io().send(VALUE).getServerId().toString();
            return Objects.requireNonNull(processes.get(leader), leader);
        }
    }

    private record RatisClient(RaftClient client) implements Client {

        @Override
        public Load.Operation lock(String name, BooleanSupplier whileHeld) {
            throw new UnsupportedOperationException("Ratis has no locks");
        }

        @Override
        public void commit() throws IOException {
            checked(client.io().send(VALUE));
        }

        @Override
        public CompletableFuture<?> commitAsync() {
            return client.async().send(VALUE).thenApply(RatisClient::checked);
        }

        private static RaftClientReply checked(RaftClientReply reply) {
            if (!reply.isSuccess()) {
                throw new IllegalStateException(reply.toString());
            }
            return reply;
        }

        @Override
        public void close() {
            try {
                client.close();
            } catch (IOException e) {
                throw new IllegalStateException("the client cannot be closed", e);
            }
        }
    }
}
