package io.quorate.spring.internal.transactions;

import static io.quorate.spring.internal.annotations.BareApplication.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.autoconfigure.QuorateAnnotationsAutoConfiguration;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Gate;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.SerializationUtils;

/** The advice stops a deposed leader, and changes nothing for other callers of a transactional bean. */
@Gate
final class RollbackOnInterruptTest {

    interface Work {
        void run() throws InterruptedException;
    }

    /** A web session may hold such a bean. */
    static class Cart implements Serializable {
        private static final long serialVersionUID = 1L;

        @Transactional
        public void change(Work work) throws InterruptedException {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
            work.run();
        }
    }

    static class Strict {
        @Transactional(rollbackFor = Exception.class)
        public void change(Work work) throws InterruptedException {
            work.run();
        }
    }

    static class Leader {
        @LeaderOnly("orders")
        public void lead(Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    @ImportAutoConfiguration({QuorateAutoConfiguration.class, QuorateAnnotationsAutoConfiguration.class})
    static class Shop {
        @Bean
        DataSourceTransactionManager transactionManager() {
            return new DataSourceTransactionManager(
                    new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
        }
    }

    @AutoClose
    private final ConfigurableApplicationContext shop = new SpringApplicationBuilder(
                    Shop.class, Cart.class, Strict.class, Leader.class)
            .web(WebApplicationType.NONE)
            .properties("spring.main.banner-mode=off", "quorate.uri=embedded:")
            .run();

    private final Cart cart = shop.getBean(Cart.class);

    @Test
    void loopThatCatchesAllExceptionsAndTestsItsFlagEnds() throws InterruptedException {
        AtomicInteger tries = new AtomicInteger();
        CountDownLatch isWaiting = new CountDownLatch(1);
        Runnable loop = () -> {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    cart.change(() -> {
                        tries.incrementAndGet();
                        isWaiting.countDown();
                        new CountDownLatch(1).await();
                    });
                } catch (Exception e) {
                    // An application would log this, and continue.
                }
            }
        };

        leadUntilTheSessionEnds(loop, isWaiting);

        assertThat(tries).hasValue(1);
    }

    @Test
    void rollbackOfSpringItselfLeavesTheFlagClear() throws InterruptedException {
        CountDownLatch isWaiting = new CountDownLatch(1);
        Work work = () -> {
            isWaiting.countDown();
            new CountDownLatch(1).await();
        };

        leadUntilTheSessionEnds(
                () -> {
                    assertThatThrownBy(() -> shop.getBean(Strict.class).change(work))
                            .isInstanceOf(InterruptedException.class);
                    assertThat(Thread.interrupted())
                            .as("the cleanup is interrupted")
                            .isFalse();
                },
                isWaiting);
    }

    private void leadUntilTheSessionEnds(Runnable work, CountDownLatch isWaiting) throws InterruptedException {
        CompletableFuture<?> ended = CompletableFuture.runAsync(
                () -> shop.getBean(Leader.class).lead(work), task -> new Thread(task).start());
        isWaiting.await();

        Quorate quorate = shop.getBean(Quorate.class);
        quorate.admin()
                .endSessionAsync(
                        Objects.requireNonNull(quorate.context().openSession()).id());

        assertThat(ended).succeedsWithin(LIMIT);
    }

    @Test
    void interruptWithoutALostLeaseCommitsAsInSpring() {
        JdbcTemplate jdbc = new JdbcTemplate(Objects.requireNonNull(
                shop.getBean(DataSourceTransactionManager.class).getDataSource()));
        jdbc.execute("create table orders (id int)");
        Runnable interrupted = () -> assertThatThrownBy(() -> cart.change(() -> {
                    jdbc.update("insert into orders values (1)");
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);

        interrupted.run();
        shop.getBean(Leader.class).lead(interrupted);

        assertThat(jdbc.queryForList("select id from orders", Integer.class)).isEqualTo(List.of(1, 1));
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void transactionalBeanCanBeSerialized() {
        assertThat(SerializationUtils.clone(cart)).isInstanceOf(Advised.class);
    }
}
