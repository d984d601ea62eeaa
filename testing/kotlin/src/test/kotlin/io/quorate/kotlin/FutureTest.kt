package io.quorate.kotlin

import io.quorate.Quorate
import io.quorate.lease.StoppableFuture
import io.quorate.spi.Backend
import io.quorate.spi.Backends
import io.quorate.spi.Session
import io.quorate.spi.SessionOptions
import io.quorate.spring.ClusterScheduled
import io.quorate.spring.LeaderOnly
import io.quorate.spring.Locked
import java.util.concurrent.CompletableFuture
import java.util.concurrent.ConcurrentHashMap
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.future.asCompletableFuture
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.supervisorScope
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.context.ApplicationContextInitializer
import org.springframework.context.ConfigurableApplicationContext

/** A `StoppableFuture` cancels a coroutine when its caller gives up or its lease is lost. */
class FutureTest {

    open class Work {
        open val running: MutableSet<String> = ConcurrentHashMap.newKeySet()

        open fun endless(way: String): CompletableFuture<Void?> {
            val job = CoroutineScope(Dispatchers.Default).async<Void?> {
                try {
                    running.add(way)
                    awaitCancellation()
                } finally {
                    running.remove(way)
                }
            }
            return StoppableFuture.of(job.asCompletableFuture()) { job.cancel() }
        }

        @Locked("locked")
        open fun locked() = endless("locked")

        @LeaderOnly("leader")
        open fun lead() = endless("leader")

        @ClusterScheduled(name = "job", every = "1s")
        open fun job() = endless("job")
    }

    /** Lets the proof of each session last for two seconds, and stop growing on request. */
    private class SilentBackend(private val real: Backend) : Backend by real {
        @Volatile
        var silentSinceNanos: Long? = null

        override fun open(options: SessionOptions): CompletableFuture<Session> = real.open(options).thenApply {
            object : Session by it {
                override fun provenUntilNanos() = (silentSinceNanos ?: ticker().nanos()) + 2_000_000_000
            }
        }
    }

    @Test
    fun cancelledCallerKeepsTheLockDuringTheCleanup() {
        Quorate.open("embedded:").use { quorate ->
            val lock = quorate.lock("orders")
            val begun = CompletableFuture<Unit>()
            val cleanup = CompletableFuture<Unit>()
            suspend fun work(): String = try {
                begun.complete(Unit)
                awaitCancellation()
            } finally {
                withContext(NonCancellable) { cleanup.await() }
            }
            val caller = CoroutineScope(Dispatchers.Default).launch {
                // The lock guide shows this block.
                supervisorScope {
                    lock.callAsync {
                        val job = async { work() }
                        StoppableFuture.of(job.asCompletableFuture()) { job.cancel() }
                    }.await()
                }
            }
            begun.join()

            caller.cancel()

            eventually { cleanup.numberOfDependents > 0 }
            assertThat(lock.tryAcquire()).isEmpty()
            cleanup.complete(Unit)
            lock.acquire(LIMIT).close()
        }
    }

    /** The backend never reports an expiry here. */
    @Test
    fun lossCancelsTheCoroutineOfEachWayToHold() {
        SilentBackend(Backends.create("embedded:")).use { backend ->
            val withBackend = ApplicationContextInitializer<ConfigurableApplicationContext> {
                it.beanFactory.registerSingleton("backend", backend)
            }
            application(Work::class.java).initializers(withBackend).run("--quorate.session-timeout=5s").use { context ->
                val work = context.getBean(Work::class.java)
                val quorate = context.getBean(Quorate::class.java)
                quorate.lock("plain").callAsync { work.endless("plain") }
                work.locked()
                work.lead()
                eventually { work.running.size == 4 }

                backend.silentSinceNanos = quorate.context().ticker().nanos()

                eventually { work.running.isEmpty() }
            }
        }
    }
}
