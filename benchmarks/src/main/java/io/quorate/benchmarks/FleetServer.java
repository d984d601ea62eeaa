package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.support.FreePorts;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception.SSLContextException;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** The one server of a fleet. It has a process of its own, so that its CPU time excludes that of the clients. */
interface FleetServer extends Service {

    /** The work of a server since its start. */
    record Work(long requests, long writes, Duration cpu) {}

    Work work() throws Exception;

    /** Returns the URI with which Quorate connects to the server. */
    String uri();

    /** Stops the server, and starts it again with its data. */
    void restart() throws Exception;

    /** ZooKeeper, or the server of {@code quorate serve}. Its requests are the packets in both directions. */
    final class ZooKeeperProtocol implements FleetServer {

        private static final String HOST = "127.0.0.1";
        private static final Pattern PACKETS = Pattern.compile("(?:Received|Sent): (\\d+)");
        private static final Pattern ZXID = Pattern.compile("Zxid: 0x(\\w+)");

        private final int port = FreePorts.find(1).get(0);
        private final Subject subject;
        private final ProcessBuilder command;
        private Process process;

        ZooKeeperProtocol(Subject subject) throws Exception {
            this.subject = subject;
            Path data = Files.createDirectories(Processes.DISK).resolve("server");
            Path config = Files.write(
                    data.resolveSibling("zoo.cfg"),
                    List.of(
                            "tickTime=2000",
                            "maxClientCnxns=0",
                            "admin.enableServer=false",
                            "dataDir=" + data,
                            "clientPortAddress=" + HOST,
                            "clientPort=" + port));
            command = subject == Subject.QUORATE
                    ? Processes.java(ZooKeeperProtocol.class, List.of(data, port))
                    : Processes.java(ZooKeeperServerMain.class, List.of(config));
            process = command.start();
            status();
        }

        /** Serves as {@code quorate serve} does, without the inspector. The arguments are a directory and a port. */
        public static void main(String[] args) throws Exception {
            EmbeddedEnsemble.durable(Path.of(args[0]), 1).start().openZooKeeperPort(Integer.parseInt(args[1]));
            Processes.awaitParent();
        }

        @Override
        public Client client(int number) throws Exception {
            return subject == Subject.CURATOR
                    ? new CuratorClient(HOST + ":" + port, number)
                    : QuorateClient.of(Quorate.open(uri()), number);
        }

        @Override
        public String uri() {
            return "zookeeper://" + HOST + ":" + port + "/recipes";
        }

        @Override
        public Work work() throws Exception {
            String status = status();
            return new Work(
                    sum(PACKETS, status, 10),
                    sum(ZXID, status, 16),
                    process.info().totalCpuDuration().orElseThrow());
        }

        private static long sum(Pattern numbers, String text, int radix) {
            return numbers.matcher(text)
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1), radix))
                    .sum();
        }

        private String status() throws InterruptedException, SSLContextException {
            while (process.isAlive()) {
                try {
                    String status = FourLetterWordMain.send4LetterWord(HOST, port, "srvr");
                    if (ZXID.matcher(status).find()) {
                        return status;
                    }
                } catch (IOException e) {
                    // The server has not started yet.
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
            throw new IllegalStateException("the server has ended with status " + process.exitValue());
        }

        @Override
        public void restart() throws Exception {
            Processes.kill(process.toHandle());
            process = command.start();
            status();
        }

        @Override
        public void close() throws IOException {
            Processes.kill(process.toHandle());
            Processes.deleteFiles();
        }
    }

    /** PostgreSQL. Its requests are the statements of the clients, and its writes are the transactions with an id. */
    final class Postgres implements FleetServer {

        private final PostgresServer server = PostgresService.startServer(
                "shared_preload_libraries = pg_stat_statements", "pg_stat_statements.save = off");

        Postgres() {
            server.administer("create extension pg_stat_statements");
        }

        @Override
        public Client client(int number) throws InterruptedException {
            return QuorateClient.of(Quorate.open(uri()), number);
        }

        @Override
        public String uri() {
            return server.uri();
        }

        @Override
        public Work work() {
            return new Work(
                    Long.parseLong(
                            server.queryAsAdministrator("select coalesce(sum(calls), 0) from pg_stat_statements")),
                    Long.parseLong(server.query("select pg_snapshot_xmax(pg_current_snapshot())")),
                    server.processorTime());
        }

        @Override
        public void restart() {
            server.stop();
            server.restart();
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
