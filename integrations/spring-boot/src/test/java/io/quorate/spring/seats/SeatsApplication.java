package io.quorate.spring.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The application that a {@link Seller} runs. It tries one sale for each line of its input, which names a seat and a
 * {@link Step}. At that step, it prints {@value #REACHED} and waits for another line. Then it prints the outcome:
 * {@value #SOLD}, {@value #TAKEN}, or an exception.
 */
@EnableTransactionManagement
@ImportAutoConfiguration(QuorateAutoConfiguration.class)
class SeatsApplication {
    static final String READY = "ready";
    static final String REACHED = "reached";
    static final String SOLD = "sold";
    static final String TAKEN = "taken";

    /** Takes Spring's properties, among them {@code seats.url} and {@code quorate.owner-name}. */
    public static void main(String[] args) throws IOException {
        ApplicationContext context = new SpringApplicationBuilder(SeatsApplication.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(args);
        Console console = context.getBean(Console.class);
        console.surroundListenersOf(context.getBean(JdbcTransactionManager.class));
        console.serve(context.getBean(BoxOffice.class));
        System.exit(0);
    }

    // Boot's own configuration of these beans is in different packages in versions 3 and 4.
    @Bean
    HikariDataSource dataSource(@Value("${seats.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        return pool;
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource source) {
        return new JdbcTransactionManager(source);
    }

    @Bean
    Console console() {
        return new Console();
    }

    @Bean
    BoxOffice boxOffice(DataSource source, Console console, @Value("${quorate.owner-name}") String seller) {
        return new BoxOffice(new JdbcTemplate(source), console, seller);
    }

    /** The user's code. The table has no unique key, so only the lock keeps a seat from being sold twice. */
    static class BoxOffice {
        private final JdbcTemplate jdbc;
        private final Console console;
        private final String seller;

        BoxOffice(JdbcTemplate jdbc, Console console, String seller) {
            this.jdbc = jdbc;
            this.console = console;
            this.seller = seller;
        }

        @Locked("seats/#{#seat}")
        @Transactional
        public boolean sell(int seat) {
            boolean isFree = jdbc.queryForList("select seller from sales where seat = ?", seat)
                    .isEmpty();
            console.reach(Step.AFTER_READ);
            if (isFree) {
                jdbc.update("insert into sales (seat, seller) values (?, ?)", seat, seller);
                console.reach(Step.AFTER_INSERT);
            }
            return isFree;
        }
    }

    /** Talks to the test. Only the main thread uses it. */
    static final class Console {
        private final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        private Step pauseAt = Step.NONE;

        void serve(BoxOffice office) throws IOException {
            System.out.println(READY);
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                // An empty line continues a sale. It arrives here if the sale has not waited for it.
                if (!line.isEmpty()) {
                    String[] words = line.split(" ", -1);
                    pauseAt = Step.valueOf(words[1]);
                    System.out.println(sell(office, Integer.parseInt(words[0])));
                }
            }
        }

        private static String sell(BoxOffice office, int seat) {
            try {
                return office.sell(seat) ? SOLD : TAKEN;
            } catch (RuntimeException e) {
                return e.toString().replace('\n', ' ');
            } finally {
                // The loss of a lock interrupts the thread.
                Thread.interrupted();
            }
        }

        void reach(Step step) {
            if (step == pauseAt) {
                System.out.println(REACHED);
                if (step != Step.DURING_CHECK) {
                    awaitLine();
                }
            }
        }

        /** Ignores interrupts, as a paused process does. */
        private void awaitLine() {
            try {
                input.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void surroundListenersOf(JdbcTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(0, new BeforeStarter());
            listeners.add(new AfterStarter());
            manager.setTransactionExecutionListeners(listeners);
        }

        private final class BeforeStarter implements TransactionExecutionListener, TransactionSynchronization {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                reach(Step.BEFORE_BEGIN);
            }

            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                if (failure == null) {
                    TransactionSynchronizationManager.registerSynchronization(this);
                }
            }

            @Override
            public void beforeCommit(TransactionExecution transaction) {
                reach(Step.DURING_CHECK);
            }

            /** Among synchronizations of the same order, the first one that was registered runs first. */
            @Override
            public int getOrder() {
                return HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCommit() {
                reach(Step.AFTER_COMMIT);
            }
        }

        private final class AfterStarter implements TransactionExecutionListener {
            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                reach(Step.AFTER_BEGIN);
            }

            @Override
            public void beforeCommit(TransactionExecution transaction) {
                reach(Step.AFTER_CHECK);
            }
        }
    }
}
