package io.quorate.kotlin

import io.quorate.spring.autoconfigure.QuorateAutoConfiguration
import java.time.Duration
import org.awaitility.Awaitility.await
import org.springframework.boot.WebApplicationType
import org.springframework.boot.autoconfigure.ImportAutoConfiguration
import org.springframework.boot.builder.SpringApplicationBuilder

val LIMIT: Duration = Duration.ofSeconds(30)

@ImportAutoConfiguration(QuorateAutoConfiguration::class)
class Starter

fun application(vararg beans: Class<*>): SpringApplicationBuilder =
    SpringApplicationBuilder(*beans, Starter::class.java).web(WebApplicationType.NONE)

fun eventually(condition: () -> Boolean) = await().atMost(LIMIT).pollInterval(Duration.ofMillis(2)).until(condition)
