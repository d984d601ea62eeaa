package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.job.Schedule;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.internal.imports.ImportFixture;
import java.time.Instant;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job without a zone runs when {@code @Scheduled} would run it, or is refused. */
@Isolated("changes the JVM's time zone")
final class JobZoneTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?allow=cron&allow=zone";

    static class Report {
        @ClusterScheduled(name = "report", cron = "${cron:-}")
        void run() {}
    }

    static class ZonedReport {
        @ClusterScheduled(name = "report", cron = "${cron:-}", zone = "${zone:}")
        void run() {}
    }

    private final TimeZone original = TimeZone.getDefault();

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(original);
    }

    private static void runIn(String zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Europe/Berlin       | 0 0 3 * * *
            Europe/Berlin       | @daily
            Europe/Berlin       | 0 0 */2 * * *
            Europe/Berlin       | 0 */5 * * * MON-FRI
            Europe/Berlin       | * * * 1-30 * *
            Europe/Berlin       | * * * * 1-11 *
            Europe/London       | 0 0 3 * * *
            Atlantic/Azores     | 0 0 3 * * *
            America/New_York    | @weekly
            Asia/Tokyo          | 0 0 0 29 2 *
            Asia/Kolkata        | @hourly
            Asia/Kolkata        | 0 */20 * * * *
            Asia/Kathmandu      | 0 */10 * * * *
            Australia/Lord_Howe | @hourly
            GMT+12              | 0 0 0,12 * * MON
            """)
    void cronThatDependsOnTheZoneFailsAtStartup(String zone, String cron) {
        runIn(zone);
        try (BareApplication application = new BareApplication(Report.class).with("cron", cron)) {
            assertThatThrownBy(application::refresh)
                    .hasMessageContainingAll(
                            "Report.run", "zone = \"" + TimeZone.getDefault().getID() + "\"", "zone = \"UTC\"");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UTC                | 0 0 3 * * *
            Etc/UTC            | 0 0 3 * * *
            GMT                | @daily
            Atlantic/Reykjavik | @daily
            Europe/Berlin      | -
            Europe/Berlin      | 0 */5 * * * *
            Europe/Berlin      | @hourly
            Europe/Berlin      | 17 0-23 * * 0-6
            Asia/Kolkata       | 0 */5 * * * *
            Asia/Kathmandu     | */15 * * * *
            Asia/Kathmandu     | * * * * * *
            Asia/Tokyo         | 0 0 */3 * * *
            """)
    void cronWithTheSameTimesAsInUtcStarts(String zone, String cron) {
        runIn(zone);
        try (BareApplication application = new BareApplication(Report.class).with("cron", cron)) {
            assertThat(application.started().isRunning()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"UTC, 1970-01-01T03:00:00Z", "Europe/Berlin, 1970-01-01T02:00:00Z"})
    void explicitZoneSetsTheHour(String zone, Instant first) {
        runIn("Asia/Tokyo");
        try (BareApplication application = new BareApplication(ZonedReport.class)) {
            application.with("cron", "0 0 3 * * *").with("zone", zone).refresh();
            assertThat(application.getBean(AnnotatedMethods.class).jobs())
                    .extracting("builder.schedule", Schedule.class)
                    .map(schedule -> schedule.next(Instant.EPOCH).orElseThrow())
                    .containsExactly(first);
        }
    }

    @Test
    void checkRefusesAPublishedCronWithoutAZone() throws InterruptedException {
        runIn("Europe/Berlin");
        start(ZonedReport.class, IMPORT);

        assertThat(prices.check(set("cron", "0 0 3 * * *")).reasons())
                .singleElement()
                .asString()
                .contains("zone = \"Europe/Berlin\"");
        assertThat(prices.check(set("cron", "0 */5 * * * *")).reasons()).isEmpty();
        assertThat(prices.check(set("cron", "-")).reasons()).isEmpty();
        assertThat(prices.check(set("cron", "61 * * * *")).reasons()).hasSize(1);

        prices.publish(set("cron", "0 0 3 * * *").set("zone", "UTC"));
        assertThat(prices.check(set("zone", "")).reasons()).hasSize(1);
    }

    @Test
    void storedCronFailsAtStartupInsteadOfFallingBack() throws InterruptedException {
        runIn("Europe/Berlin");
        prices.publish(set("cron", "-"));
        prices.publish(set("cron", "0 0 3 * * *"));

        assertThatThrownBy(() -> start(Report.class, "optional:" + IMPORT))
                .hasMessageContaining("zone = \"Europe/Berlin\"");
    }
}
