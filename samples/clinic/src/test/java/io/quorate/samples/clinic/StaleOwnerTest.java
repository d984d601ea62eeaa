package io.quorate.samples.clinic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Full;
import jakarta.persistence.EntityManagerFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A booking counts even if the request or the second-level cache has an old copy of the owner. */
@ExtendWith(OutputCaptureExtension.class)
@Full
final class StaleOwnerTest {

    private static final String WARNING = "a @Locked method can get an entity from before its lock";

    private static ConfigurableApplicationContext start(String database, String... more) {
        Stream<String> common = Stream.of(
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.datasource.url=jdbc:h2:mem:" + database);
        return SpringApplication.run(
                ClinicApplication.class, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    /** Starts without application.properties, which sets quorate.warn-of-stale-entities. */
    private static void startWithDefaults(String database, String... more) {
        Stream<String> needed = Stream.of("--spring.config.name=none", "--clinic.insurer-url=http://localhost:9090");
        start(database, Stream.concat(needed, Stream.of(more)).toArray(String[]::new))
                .close();
    }

    @Test
    void startupFailsWithoutTheClinicsSetting() {
        // In this mode, JPA starts on another thread.
        assertThatThrownBy(() -> startWithDefaults("open", "--spring.data.jpa.repositories.bootstrap-mode=deferred"))
                .rootCause()
                .hasMessageContainingAll("With open-in-view, " + WARNING, "no @Version: Owner, Visit.");
        assertThatThrownBy(() -> startWithDefaults(
                        "refused",
                        "--spring.jpa.open-in-view=false",
                        "--spring.jpa.properties.jakarta.persistence.sharedCache.mode=ALL",
                        "--spring.jpa.properties.hibernate.javax.cache.missing_cache_strategy=create"))
                .rootCause()
                .hasMessageContainingAll("With Hibernate's second-level cache, " + WARNING, "out of that cache");

        startWithDefaults("closed", "--spring.jpa.open-in-view=false");
    }

    @Test
    void bookingCountsWithTheSecondLevelCache(CapturedOutput log) {
        try (var application = start(
                "cached",
                "--quorate.warn-of-stale-entities=true",
                "--spring.jpa.open-in-view=false",
                "--spring.jpa.properties.jakarta.persistence.sharedCache.mode=ALL",
                "--spring.jpa.properties.hibernate.javax.cache.missing_cache_strategy=create")) {
            OwnerRepository owners = application.getBean(OwnerRepository.class);
            JdbcTemplate otherInstance = application.getBean(JdbcTemplate.class);
            long id = owners.save(new Owner("Ana")).getId();
            assertThat(owners.findById(id)).isPresent();
            assertThat(application
                            .getBean(EntityManagerFactory.class)
                            .getCache()
                            .contains(Owner.class, id))
                    .isTrue();
            otherInstance.update("update owner set visit_count = 10");

            application.getBean(Bookings.class).book(id);

            assertThat(otherInstance.queryForObject("select visit_count from owner", Integer.class))
                    .isEqualTo(11);
            assertThat(log)
                    .containsOnlyOnce("With Hibernate's second-level cache, " + WARNING)
                    .contains("no @Version: Owner, Visit.");
        }
    }

    @Test
    void bookingCountsAfterAnEarlierRead(CapturedOutput log) {
        try (var application = start("read")) {
            OwnerRepository owners = application.getBean(OwnerRepository.class);
            JdbcTemplate otherInstance = application.getBean(JdbcTemplate.class);
            long id = owners.save(new Owner("Ana")).getId();

            application.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                assertThat(owners.findById(id)).isPresent();
                otherInstance.update("update owner set visit_count = 10");
                application.getBean(Bookings.class).book(id);
            });

            assertThat(otherInstance.queryForObject("select visit_count from owner", Integer.class))
                    .isEqualTo(11);
            assertThat(log).as("the clinic silences the warning").doesNotContain(WARNING);
        }
    }
}
