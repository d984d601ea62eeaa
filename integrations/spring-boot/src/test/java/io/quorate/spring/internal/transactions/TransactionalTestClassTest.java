package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.transaction.annotation.Transactional;

/** A user's test class in which Spring wraps each test in a transaction. */
@SpringBootTest(
        classes = TransactionalTestClassTest.Database.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "quorate.uri=embedded:")
@ImportAutoConfiguration(QuorateAutoConfiguration.class)
@DirtiesContext
@Transactional
final class TransactionalTestClassTest {

    static class Database {
        @Bean
        DataSourceTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    @Autowired
    private Quorate quorate;

    @AfterTransaction
    void rollbackReleasesTheLocks() throws InterruptedException {
        assertThat(quorate.lock("x").view().all()).isEmpty();
        assertThat(quorate.readWriteLock("x").view().all()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void serviceTakesItsLockTwice(LockForm form) {
        StringBuilder calls = new StringBuilder();

        form.around(quorate, "x", () -> calls.append('a'));
        form.around(quorate, "x", () -> calls.append('b'));

        assertThat(calls).hasToString("ab");
    }

    @Test
    void testMakesTheLockBusyAndThenFree() throws InterruptedException {
        DistributedLock lock = quorate.lock("x");
        LockLease other = lock.acquire();
        assertThat(lock.tryRun(lease -> {})).isFalse();

        other.close();

        assertThat(lock.tryRun(lease -> {})).isTrue();
    }
}
