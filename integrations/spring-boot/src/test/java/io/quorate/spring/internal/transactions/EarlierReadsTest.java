package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.spring.internal.transactions.JpaDifferentialTest.Locks;
import io.quorate.spring.internal.transactions.JpaRows.Line;
import io.quorate.spring.internal.transactions.JpaRows.Wallet;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** The reads before a lock that {@link JpaDifferentialTest} does not generate, and four ordinary programs. */
@Gate
final class EarlierReadsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final ConfigurableApplicationContext APPLICATION = JpaDifferentialTest.start(SERVER);

    private final Locks locks = APPLICATION.getBean(Locks.class);
    private final EntityManagerFactory factory = APPLICATION.getBean(EntityManagerFactory.class);
    private final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    private final TransactionTemplate transaction =
            new TransactionTemplate(APPLICATION.getBean(PlatformTransactionManager.class));

    interface Amounts {
        @Select("select amount from wallet where id = 1")
        int ofWallet();
    }

    @AfterAll
    static void stopBeforeTheServer() {
        APPLICATION.close();
    }

    @BeforeEach
    void resetRows() {
        SERVER.query(JpaRows.RESET);
    }

    private Wallet wallet() {
        return entities.find(Wallet.class, 1);
    }

    private static void addTenElsewhere() {
        SERVER.query("update wallet set amount = amount + 10");
    }

    private static void assertAmount(int amount) {
        assertThat(SERVER.query("select amount from wallet where id = 1")).isEqualTo(Integer.toString(amount));
    }

    private static void assertRefused(Runnable call, String... reasons) {
        assertThatThrownBy(call::run)
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContainingAll(reasons);
    }

    @Test
    void orderThatAControllerHasReadIsChargedOnce() {
        AtomicInteger charges = new AtomicInteger();

        for (int request = 0; request < 3; request++) {
            JpaRun.inView(factory, () -> {
                assertThat(wallet()).isNotNull();
                locks.lockedTransaction(0, () -> {
                    if (wallet().amount == 0) {
                        wallet().amount = charges.incrementAndGet();
                    }
                });
            });
        }

        assertThat(charges).hasValue(1);
        assertAmount(1);
    }

    @Test
    void twoCallsOfOneRequestChangeTheSameRow() {
        JpaRun.inView(factory, () -> {
            locks.lockedTransaction(0, () -> wallet().amount++);
            locks.lockedTransaction(0, () -> wallet().amount++);
        });

        assertAmount(2);
    }

    @Test
    void newRowChangesUnderItsLock() {
        Wallet saved = Wallet.withBonus();

        JpaRun.inView(factory, () -> {
            transaction.executeWithoutResult(status -> entities.persist(saved));
            locks.lockedTransaction(saved.id, () -> entities.find(Wallet.class, saved.id).amount = 5);
        });

        assertThat(SERVER.query("select sum(amount) from wallet")).isEqualTo("5");
    }

    @Test
    void transactionLocksEachRowThatItHasListed() {
        transaction.executeWithoutResult(status -> {
            for (Wallet wallet :
                    entities.createQuery("from wallet", Wallet.class).getResultList()) {
                locks.lockedTransaction(wallet.id, () -> wallet.amount++);
            }
        });

        assertThat(SERVER.query("select sum(amount) from wallet")).isEqualTo("2");
    }

    @Test
    void snapshotFromBeforeTheLockIsRefused() {
        transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        transaction.executeWithoutResult(status -> locks.lockedTransaction(0, () -> wallet().amount++));
        assertRefused(
                () -> transaction.executeWithoutResult(status -> {
                    entities.find(Line.class, 1);
                    locks.lockedNewTransaction(0, () -> wallet().amount++);
                    assertRefused(() -> locks.lockedTransaction(0, () -> wallet().amount++), "above READ COMMITTED");
                }),
                "above READ COMMITTED");
        assertAmount(2);
    }

    @Test
    void myBatisReadsCurrentData() throws Exception {
        SqlSessionFactoryBean myBatis = new SqlSessionFactoryBean();
        myBatis.setDataSource(APPLICATION.getBean(DataSource.class));
        SqlSessionTemplate session = new SqlSessionTemplate(myBatis.getObject());
        session.getConfiguration().addMapper(Amounts.class);
        Amounts amounts = session.getMapper(Amounts.class);
        transaction.executeWithoutResult(status -> {
            assertThat(amounts.ofWallet()).isZero();
            addTenElsewhere();
            locks.locked(0, () -> assertThat(amounts.ofWallet()).isEqualTo(10));
        });
    }
}
