package io.quorate.samples.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.samples.support.Timeline;
import io.quorate.support.postgres.PostgresServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class FencingSamplesTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    @Test
    void tokenInTheRowRefusesAStaleHolderOnH2() throws Exception {
        assertStaleHolderIsRefused(FencedRows.run("embedded:", "jdbc:h2:mem:test"));
    }

    @Test
    void tokenInTheRowRefusesAStaleHolderOnPostgres() throws Exception {
        assertStaleHolderIsRefused(FencedRows.run(SERVER.uri(), SERVER.jdbcUrl()));
    }

    private static void assertStaleHolderIsRefused(Timeline timeline) {
        assertThat(String.join("\n", timeline.lines())).contains("the database refuses her write", "a balance of 110");
    }

    @Test
    void exampleOnADataSourceReleasesItsLock() throws Exception {
        PostgresLock.main(new String[] {SERVER.jdbcUrl()});

        try (Quorate quorate = Quorate.open(SERVER.uri())) {
            assertThat(quorate.lock("orders/42").tryAcquire()).isPresent();
        }
    }

    @Test
    void fencedTransactionNumbersItsInvoices() throws Exception {
        FencedTransaction.main(new String[] {SERVER.jdbcUrl()});
        FencedTransaction.main(new String[] {SERVER.jdbcUrl()});

        assertThat(SERVER.query("select array_agg(number order by number) from invoices"))
                .isEqualTo("{1,2}");
    }
}
