package io.quorate.kotlin

import io.quorate.OwnershipLostException
import io.quorate.Quorate
import io.quorate.spring.LeaderOnly
import io.quorate.spring.Locked
import java.util.concurrent.CompletableFuture
import java.util.concurrent.CountDownLatch
import java.util.concurrent.Executors
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.AutoClose
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.transaction.TransactionDefinition
import org.springframework.transaction.support.AbstractPlatformTransactionManager
import org.springframework.transaction.support.DefaultTransactionStatus
import org.springframework.transaction.support.TransactionTemplate
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** Quorate cancels a coroutine or a `Mono`. It leaves no interrupt on their threads, which other work shares. */
class DispatcherThreadsTest {

    class Manager : AbstractPlatformTransactionManager() {
        override fun doGetTransaction() = this

        override fun doBegin(transaction: Any, definition: TransactionDefinition) {}

        override fun doCommit(status: DefaultTransactionStatus) {}

        override fun doRollback(status: DefaultTransactionStatus) {}
    }

    open class Batches {
        @LeaderOnly("batch")
        @Locked("batch")
        open suspend fun suspending(work: suspend () -> Unit) = work()

        @LeaderOnly("batch")
        @Locked("batch")
        open fun reactive(work: Mono<Void>): Mono<Void> = work

        @Locked("order")
        open fun blocking(work: () -> Unit) = work()
    }

    @AutoClose
    private val context = application(Manager::class.java, Batches::class.java).run("--quorate.uri=embedded:")
    private val batches = context.getBean(Batches::class.java)
    private val quorate = context.getBean(Quorate::class.java)

    @AutoClose("shutdownNow")
    private val thread = Executors.newSingleThreadExecutor()

    @ParameterizedTest
    @ValueSource(booleans = [true, false])
    fun lossLeavesNoInterruptOnTheThreadOfTheWork(isSuspending: Boolean) {
        val begun = CompletableFuture<Unit>()
        val call = CompletableFuture<CompletableFuture<*>>()
        val outcome = CompletableFuture<Pair<Throwable?, Boolean>>()
        // The lost lock and the refused commit each repeat the interrupt of a blocking task around them, if any.
        val work = Runnable {
            val failure = catchThrowable {
                batches.blocking {
                    TransactionTemplate(context.getBean(Manager::class.java)).executeWithoutResult {
                        catchThrowable {
                            quorate.lock("step").run {
                                begun.complete(Unit)
                                CountDownLatch(1).await()
                            }
                        }
                        call.join().handle { _, _ -> }.join()
                    }
                }
            }
            outcome.complete(failure to Thread.currentThread().isInterrupted)
        }
        val method = if (isSuspending) {
            mono { batches.suspending { withContext(thread.asCoroutineDispatcher()) { work.run() } } }
        } else {
            // Given an ExecutorService, Reactor itself would interrupt the thread at the cancellation.
            val scheduler = Schedulers.fromExecutor { thread.execute(it) }
            batches.reactive(Mono.fromRunnable<Void>(work).subscribeOn(scheduler))
        }
        call.complete(method.toFuture())
        assertThat(begun).succeedsWithin(LIMIT)

        quorate.admin().endSessionAsync(quorate.context().openSession()!!.id())

        assertThat(outcome).succeedsWithin(LIMIT)
        assertThat(outcome.join().first).isInstanceOf(OwnershipLostException::class.java)
        assertThat(outcome.join().second).`as`("the thread is interrupted").isFalse()
    }
}
