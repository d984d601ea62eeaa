package io.quorate.shedlock.example;

import io.quorate.Quorate;
import io.quorate.shedlock.QuorateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Lets Quorate hold the locks of all scheduled tasks. */
@Configuration
@EnableSchedulerLock(defaultLockAtMostFor = "PT10M")
public class Scheduling {

    @Bean
    QuorateLockProvider lockProvider(Quorate quorate) {
        return new QuorateLockProvider(quorate);
    }
}
