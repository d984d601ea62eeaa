package io.quorate.kotlin

import io.quorate.OwnershipLostException
import io.quorate.Quorate
import io.quorate.job.JobRun
import io.quorate.lease.LockLease
import io.quorate.spring.ClusterScheduled
import io.quorate.spring.CurrentLease
import io.quorate.spring.LeaderOnly
import io.quorate.spring.Locked
import java.util.concurrent.CompletableFuture
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.emptyFlow
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AutoClose
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.test.web.reactive.server.WebTestClient
import org.springframework.web.bind.annotation.GetMapping
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.reactive.config.EnableWebFlux

/** The annotations on suspending functions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuspendingTest {

    @EnableScheduling
    @EnableWebFlux
    class Shop

    @RestController
    open class Orders {
        open val reminders = AtomicInteger()
        open val run = CompletableFuture<JobRun>()
        open val heldAtEndOfRun = CompletableFuture<Boolean>()

        @Locked("#{#id}", waitTime = "30s")
        open suspend fun <T> locked(id: String, lease: LockLease? = null, work: suspend (LockLease) -> T): T =
            work(lease!!)

        @GetMapping("/{id}")
        @Locked("#{#id}", waitTime = "0s", fallback = "busy")
        open suspend fun tryNow(@PathVariable id: String, lease: LockLease?): String = "held ${lease!!.isHeld}"

        open suspend fun busy(id: String): String = withContext(Dispatchers.IO) { "busy $id" }

        @Scheduled(fixedDelay = 50)
        @LeaderOnly("leader")
        open suspend fun remind() {
            yield()
            reminders.incrementAndGet()
        }

        @ClusterScheduled(name = "report", every = "1s", closeTimeout = "30s")
        @Locked("report")
        open suspend fun report(own: JobRun) {
            if (run.complete(own)) {
                try {
                    awaitCancellation()
                } finally {
                    withContext(NonCancellable + Dispatchers.IO) { heldAtEndOfRun.complete(own.isHeld) }
                }
            }
        }
    }

    open class Streams {
        @Locked("a")
        open suspend fun all(): Flow<String> = emptyFlow()
    }

    @AutoClose
    private val context = application(Shop::class.java, Orders::class.java).run("--quorate.uri=embedded:")
    private val orders = context.getBean(Orders::class.java)
    private val quorate = context.getBean(Quorate::class.java)

    @Test
    fun coroutinesOfOneThreadExcludeEachOther() {
        var count = 0
        runBlocking {
            repeat(40) {
                launch {
                    orders.locked("count") {
                        val read = count
                        yield()
                        count = read + 1
                    }
                }
            }
        }
        assertThat(count).isEqualTo(40)
    }

    @Test
    fun leaseFollowsTheCoroutineToOtherThreads(): Unit = runBlocking {
        val current = context.getBean(CurrentLease::class.java)
        orders.locked("nested") { lease ->
            withContext(Dispatchers.IO) {
                assertThat(current.lock()).isSameAs(lease)
                assertThat(orders.locked("nested") { it }).isSameAs(lease)
            }
            lease.ensureHeld()
        }
        assertThatThrownBy { current.lock() }.hasMessageContaining("no @Locked method")
    }

    @Test
    fun cancelledCoroutineKeepsTheLockUntilItEnds(): Unit = runBlocking {
        val (begun, cleaning, cleaned) = List(3) { CompletableDeferred<Unit>() }
        val call = launch {
            orders.locked<Unit>("cancelled") {
                try {
                    begun.complete(Unit)
                    awaitCancellation()
                } finally {
                    cleaning.complete(Unit)
                    withContext(NonCancellable) { cleaned.await() }
                }
            }
        }
        begun.await()

        call.cancel()
        cleaning.await()

        val answer = orders.tryNow("cancelled", null)
        cleaned.complete(Unit)
        assertThat(answer).isEqualTo("busy cancelled")
        orders.locked("cancelled") {}
    }

    @Test
    fun lossCancelsTheCoroutine() {
        val ended = CompletableFuture<Unit>()
        val call = mono {
            orders.locked<Unit>("lost") {
                try {
                    quorate.admin().evictAsync(quorate.lock("lost").view().holder().get())
                    awaitCancellation()
                } finally {
                    ended.complete(Unit)
                }
            }
        }

        assertThatThrownBy { call.block(LIMIT) }.isInstanceOf(OwnershipLostException::class.java)
        eventually { ended.isDone }
    }

    @Test
    fun scheduledFunctionsRunUnderTheirTerms() {
        eventually { orders.reminders.get() > 1 && orders.run.isDone }

        orders.run.join().stepDown()

        eventually { orders.heldAtEndOfRun.isDone }
        assertThat(orders.heldAtEndOfRun.join()).isTrue()
    }

    @Test
    fun controllerOfWebFluxReceivesItsLease() {
        val client = WebTestClient.bindToApplicationContext(context).configureClient().responseTimeout(LIMIT).build()
        val response = client.get().uri("/web").exchange().returnResult(String::class.java)
        assertThat(response.responseBody.blockFirst()).isEqualTo("held true")
    }

    @Test
    fun runIsNotTheScopeFunctionOfKotlin() {
        val lock = quorate.lock("scope")
        lock.run { assertThat(lock.tryAcquire()).isEmpty() }
        assertThat(lock.tryRun { assertThat(lock.tryRun(LIMIT) { it.ensureHeld() }).isTrue() }).isTrue()
    }

    @Test
    fun flowIsRefusedAtStartup() {
        assertThatThrownBy { application(Streams::class.java).run("--quorate.uri=embedded:") }
            .hasStackTraceContaining("would outlast the lease")
    }
}
