package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands for breakers, beside an application that has a breaker for each of its endpoints. */
@Gate
final class ManyBreakersTest {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(2);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1);

    private Quorate client;

    @BeforeEach
    void open() throws InterruptedException {
        ensemble.start();
        client = Quorate.open(ensemble.backend());
    }

    @AfterEach
    void close() {
        client.close();
        ensemble.close();
    }

    @Test
    void answerSaysThatItMayBeIncomplete() throws InterruptedException {
        openBreakers(199);
        assertThat(breaker("list").err()).doesNotContain("incomplete");

        Set<String> listed = openBreakers(300);
        String unlisted = IntStream.range(0, 300)
                .mapToObj(i -> "endpoints/" + i)
                .filter(name -> !listed.contains(name))
                .findFirst()
                .orElseThrow();

        assertThat(breaker("list").err()).contains("may be incomplete", "200");
        assertThat(breaker("list", "--json").err()).contains("may be incomplete");
        assertThat(breaker("show", "endpoints/0").err()).contains("may be incomplete");
        Commands.Result shown = breaker("show", unlisted);
        assertThat(shown.out()).contains("unknown").doesNotContain("closed");
        assertThat(shown.err()).contains("may be incomplete").doesNotContain("no open instance");
    }

    @Test
    void starIsNoPattern() throws InterruptedException {
        openBreakers(1);

        Commands.Result refused = breaker("override", "endpoints/19/*", "forced-open", "--reason", "x");

        assertThat(refused.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(refused.err()).contains("no pattern", "--new");
        assertThat(breaker("list").out()).doesNotContain("*");
        assertThat(breaker("show", "endpoints/19/*").err()).contains("no pattern");
        assertThat(breaker("override", "endpoints/19/*", "forced-open", "--reason", "x", "--new")
                        .status())
                .isZero();
        assertThat(breaker("clear", "endpoints/19/*").status()).isZero();
    }

    /** Opens breakers, and returns the names that the backend lists. */
    private Set<String> openBreakers(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            client.circuitBreaker("endpoints/" + i).transitionTo(CircuitBreaker.State.OPEN);
        }
        try (var all = client.admin().watchCircuitBreakers()) {
            all.await(WAIT_LIMIT);
            await().atMost(WAIT_LIMIT).until(() -> all.current().size() == Math.min(count, 200));
            return all.current().keySet();
        }
    }

    private Commands.Result breaker(String... args) {
        return Commands.run(
                (options, uri) -> options.open(ensemble.backend()),
                Stream.concat(Stream.of("--uri", "embedded:", "breaker"), Stream.of(args))
                        .toArray());
    }
}
