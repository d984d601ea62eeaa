package io.quorate.support.postgres;

import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A second server that subscribes to a publication. It needs the {@link ClientPrograms}. */
public final class LogicalSubscriber implements AutoCloseable {

    /** The setting with which the publisher must be started. */
    public static final String PUBLISHER_SETTING = "wal_level = logical";

    private final PostgresServer publisher;
    private final PostgresServer server = PostgresServer.start("wal_receiver_status_interval = 1s");

    private LogicalSubscriber(PostgresServer publisher) {
        this.publisher = publisher;
    }

    /**
     * Starts a server with the publisher's present tables, subscribes to an existing publication, and waits for the
     * first copy of the rows. That also waits for the publisher's open transactions.
     */
    public static LogicalSubscriber start(PostgresServer publisher, String publication) {
        LogicalSubscriber subscriber = new LogicalSubscriber(publisher);
        String tables = ClientPrograms.dump(publisher, "--schema-only", "--no-publications", "--no-owner", "--no-acl");
        ClientPrograms.psql(subscriber.server, PostgresServer.USER, tables);
        subscriber.server.administer("create subscription copy connection 'host=127.0.0.1 user=postgres port="
                + publisher.port() + " dbname=" + PostgresServer.DATABASE + "' publication " + publication);
        subscriber.catchUp();
        return subscriber;
    }

    /** Returns the subscribing server. Its subscription is named {@code copy}. */
    public PostgresServer server() {
        return server;
    }

    /** Waits until the subscriber has applied all confirmed commits. Throws if that takes more than a minute. */
    public void catchUp() {
        await(server, "select count(*) = 0 from pg_subscription_rel where srsubstate not in ('r', 's')");
        String position = publisher.queryAsAdministrator("select pg_current_wal_flush_lsn()");
        // The subscriber reports a position after it has applied the messages up to it.
        await(
                publisher,
                "select write_lsn >= '" + position + "' from pg_stat_replication where application_name = 'copy'");
    }

    private static void await(PostgresServer server, String condition) {
        long beganNanos = System.nanoTime();
        while (!server.queryAsAdministrator(condition).equals("t")) {
            if (System.nanoTime() - beganNanos > TimeUnit.MINUTES.toNanos(1)) {
                throw new IllegalStateException("the logical replication has stopped: " + condition);
            }
            RealTime.sleep(Duration.ofMillis(50), "polls the server");
        }
    }

    /** Stops the subscriber. Its replication slot stays on the publisher. */
    @Override
    public void close() {
        server.close();
    }
}
