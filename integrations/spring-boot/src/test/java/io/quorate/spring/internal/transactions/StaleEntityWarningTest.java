package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spring.internal.transactions.JpaDifferentialTest.Control;
import io.quorate.spring.internal.transactions.JpaDifferentialTest.Locks;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;

/** When the starter warns of stale entities. The clinic sample tests the second-level cache and the property. */
@ExtendWith(OutputCaptureExtension.class)
@Gate
final class StaleEntityWarningTest {

    private static final String WARNING = "a @Locked method can get an entity from before its lock";

    private static void startAndStop(Class<?>... beans) {
        new SpringApplicationBuilder(AnnotatedTransactionsTest.Jpa.class)
                .sources(beans)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.datasource.url=jdbc:h2:mem:warning")
                .run()
                .close();
    }

    @Test
    void warningNeedsALockAndOpenInView(CapturedOutput log) {
        startAndStop(Locks.class);
        startAndStop(Control.class, OpenEntityManagerInViewInterceptor.class);
        assertThat(log).doesNotContain(WARNING);

        startAndStop(Locks.class, OpenEntityManagerInViewInterceptor.class);

        // The entity "ledger" has a version.
        assertThat(log)
                .containsOnlyOnce("With open-in-view, " + WARNING)
                .contains("no @Version: accounts, bonus, line, wallet.", "spring.jpa.open-in-view=false");
    }
}
