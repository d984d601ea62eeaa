package io.quorate.kotlin

import io.quorate.Quorate
import io.quorate.spring.Locked
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test

/** The checks at startup understand the methods that Kotlin's compiler generates. */
class StartupChecksTest {

    open class Billing {
        @Locked("a")
        open fun bill(customer: String = "ana", amount: Long = 1) = "$customer $amount"

        @Locked("a")
        open suspend fun billLater(customer: String = "ana") {
            yield()
            bill(customer)
        }

        @Locked("b")
        open fun close(customers: List<String>) = customers.forEach { helper(it) }

        private fun helper(customer: String) = bill(customer)

        open fun insideRun(quorate: Quorate) = quorate.lock("a").run { _ -> helper("ana") }

        open fun insideUse(quorate: Quorate) = quorate.lock("a").acquire().use { bill() }

        open fun throughProxy(self: Billing) = self.bill(amount = 2)
    }

    open class WithDefaults : Billing() {
        open fun remind() = bill(amount = 2)
    }

    open class InLoop : Billing() {
        open fun remind(customers: List<String>) = customers.forEach { bill(it, 2) }
    }

    open class Suspending : Billing() {
        open suspend fun remind() {
            billLater()
        }
    }

    open class LazyResult {
        @Locked("a")
        open fun numbers() = sequenceOf(1)
    }

    private fun start(bean: Class<*>) = application(bean).properties("quorate.uri=embedded:").run()

    @Test
    fun defaultArgumentsAndCallsUnderALockStart() {
        start(Billing::class.java).use { assertThat(it.getBean(Billing::class.java).bill()).isEqualTo("ana 1") }
    }

    @Test
    fun callOnThisFailsAtStartup() {
        for (bean in listOf(WithDefaults::class.java, InLoop::class.java, Suspending::class.java)) {
            assertThatThrownBy({ start(bean).close() }, bean.simpleName)
                .hasMessageContainingAll("Billing.bill", bean.simpleName + ".remind", "on 'this'")
        }
    }

    @Test
    fun sequenceFailsAtStartup() {
        assertThatThrownBy { start(LazyResult::class.java).close() }.hasMessageContaining("return a list")
    }
}
