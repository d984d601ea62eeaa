package io.quorate.kotlin

import io.quorate.OwnershipLostException
import io.quorate.Quorate
import io.quorate.lease.LockLease
import io.quorate.spring.Locked
import io.r2dbc.spi.ConnectionFactories
import io.r2dbc.spi.ConnectionFactory
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AutoClose
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.springframework.r2dbc.connection.R2dbcTransactionManager
import org.springframework.r2dbc.core.DatabaseClient
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.reactive.GenericReactiveTransaction
import org.springframework.transaction.reactive.TransactionSynchronizationManager
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono

/** `@Locked` beside the transactions of R2DBC. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReactiveTransactionsTest {

    @EnableTransactionManagement
    class Database : R2dbcTransactionManager(ConnectionFactories.get("r2dbc:h2:mem:///shop;DB_CLOSE_DELAY=-1")) {
        @Volatile
        var commitDelay: Mono<Unit> = Mono.empty()

        override fun doCommit(manager: TransactionSynchronizationManager, status: GenericReactiveTransaction) =
            commitDelay.then(super.doCommit(manager, status))
    }

    open class Orders {
        @Locked("a", waitTime = "30s")
        @Transactional
        open fun both(lease: LockLease?, work: (LockLease) -> Mono<Void>): Mono<Void> = work(lease!!)

        @Locked("a", waitTime = "30s")
        @Transactional
        open suspend fun suspending(lease: LockLease?, work: (LockLease) -> Mono<Void>) {
            work(lease!!).awaitSingleOrNull()
        }

        @Locked("a")
        open fun locked(work: Mono<Void>): Mono<Void> = work
    }

    open class Store {
        @Transactional
        open fun transactional(work: Mono<Void>): Mono<Void> = work
    }

    @AutoClose
    private val context =
        application(Database::class.java, Orders::class.java, Store::class.java).run("--quorate.uri=embedded:")
    private val orders = context.getBean(Orders::class.java)
    private val store = context.getBean(Store::class.java)
    private val database = context.getBean(Database::class.java)
    private val lock = context.getBean(Quorate::class.java).lock("a")
    private val client = DatabaseClient.create(database.connectionFactory as ConnectionFactory)
    private val count = client.sql("select n from counter").map { row, _ -> row.get(0) as Int }.one()
    private val increment = count.flatMap { client.sql("update counter set n = ${it + 1}").then() }

    @BeforeEach
    fun reset() {
        database.commitDelay = Mono.empty()
        client.sql("drop table if exists counter; create table counter as select 0 as n").then().block(LIMIT)
    }

    @Test
    fun noIncrementIsLost() {
        val nested = orders.both(null) { orders.both(null) { increment } }
        val suspending = mono { orders.suspending(null) { increment } }.then()

        Flux.range(0, 40).flatMap { if (it % 2 == 0) nested else suspending }.blockLast(LIMIT)

        assertThat(count.block(LIMIT)!!).isEqualTo(40)
    }

    @Test
    fun transactionWithoutItsLeaseRollsBack() {
        val work = { lease: LockLease -> increment.doOnTerminate { lease.close() } }

        for (call in listOf(orders.both(null, work), mono { orders.suspending(null, work) }.then())) {
            assertThatThrownBy { call.block(LIMIT) }.isInstanceOf(OwnershipLostException::class.java)
        }
        assertThat(count.block(LIMIT)!!).isEqualTo(0)
    }

    @Test
    fun cancellationDuringTheCommitKeepsTheLock() {
        val commit = CompletableFuture<Unit>()
        database.commitDelay = Mono.fromFuture(commit)
        val call = orders.locked(store.transactional(increment)).subscribe()
        eventually { commit.numberOfDependents > 0 }

        call.dispose()

        val wasFree = lock.tryAcquire().map { it.close() }.isPresent
        commit.complete(Unit)
        assertThat(wasFree).isFalse()
        lock.run(LIMIT) { assertThat(count.block(LIMIT)!!).isEqualTo(1) }
    }

    @Test
    fun lockInsideTheCallersTransactionIsRefused() {
        assertThatThrownBy { store.transactional(orders.locked(increment)).block(LIMIT) }
            .hasMessageContaining("cannot cover the caller's transaction")
    }
}
