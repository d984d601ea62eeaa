package io.quorate.spring.seats;

import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.lease.Contender;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.jdbc.core.JdbcTemplate;

/** The running sellers, with the test's own connections to their database and their backend. */
record Theatre(Database database, JdbcTemplate jdbc, Quorate operator, List<Seller> sellers) {

    enum Database {
        POSTGRESQL("select 1 from pg_locks where locktype = 'advisory' and not granted"),
        MARIADB("select 1 from information_schema.processlist where state = 'User lock'"),
        MYSQL("select 1 from performance_schema.processlist where state = 'User lock'");

        /** Returns a row for each connection that waits for an advisory lock. */
        private final String waiters;

        Database(String waiters) {
            this.waiters = waiters;
        }
    }

    /** Returns the two sellers alternately for consecutive numbers. */
    Seller seller(int number) {
        return sellers.get(number % sellers.size());
    }

    /** Evicts the holder of a seat's lock. Returns false if there is none. */
    boolean evictHolder(int seat) throws InterruptedException {
        Optional<Contender> holder = operator.lock("seats/" + seat).view().holder();
        return holder.isPresent() && operator.admin().evict(holder.get());
    }

    /** Waits until a seller has ended its sale, or waits for an advisory lock. */
    void awaitOutcomeOrAdvisoryWait(Seller seller) {
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> seller.hasReplied()
                        || !jdbc.queryForList(database.waiters).isEmpty());
    }

    /** Returns the seller's name for each committed sale of a seat. */
    List<String> sellersOf(int seat) {
        return jdbc.queryForList("select seller from sales where seat = ?", String.class, seat);
    }
}
