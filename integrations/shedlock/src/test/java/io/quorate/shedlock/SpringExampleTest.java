package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.shedlock.example.Scheduling;
import io.quorate.testing.junit.QuorateTest;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs the examples of the guide in two instances of an application. */
@QuorateTest
final class SpringExampleTest {

    private static final Key REPORT = Key.of("/reports/today");

    static class Reports {

        private final Quorate quorate;
        private final QuorateLockProvider locks;

        Reports(Quorate quorate, QuorateLockProvider locks) {
            this.quorate = quorate;
            this.locks = locks;
        }

        @Scheduled(cron = "0 0 3 * * *")
        @SchedulerLock(name = "report", lockAtLeastFor = "PT5M")
        public void write() throws InterruptedException {
            Lease lease = locks.lease("report").orElseThrow();
            Bytes report = Bytes.utf8("written under token " + lease.token());
            // The backend refuses this write if the ten minutes are over and another instance may write the report.
            quorate.commit(
                    Commit.builder().guard(lease.guard()).create(REPORT, report).build());
        }
    }

    @Test
    void taskRunsInOneOfTwoInstances(Quorate ana, Quorate ben) throws InterruptedException {
        try (AnnotationConfigApplicationContext first = instance(ana);
                AnnotationConfigApplicationContext second = instance(ben)) {
            first.getBean(Reports.class).write();
            // A second run would fail, because the report exists.
            second.getBean(Reports.class).write();
            assertThat(ben.get(REPORT)).isPresent();
        }
    }

    private static AnnotationConfigApplicationContext instance(Quorate quorate) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(Quorate.class, () -> quorate);
        context.register(Scheduling.class, Reports.class);
        context.refresh();
        return context;
    }
}
