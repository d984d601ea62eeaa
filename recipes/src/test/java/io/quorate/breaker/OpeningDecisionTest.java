package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The thresholds at which a breaker opens, with a volume of 20, ratios of a half, and the majority of the votes. */
final class OpeningDecisionTest {

    private static final CircuitBreakerOptions OPTIONS = CircuitBreakerOptions.builder()
            .slowCallDurationThreshold(Duration.ofSeconds(1))
            .build();

    /** Each instance is written as calls/failures/slow, and optionally its failures in a row. */
    @ParameterizedTest
    @CsvSource({
        "20/10/0, for all",
        "20/0/10, for all",
        "20/9/9, not",
        "19/19/19, not",
        "10/5/0 10/5/0, for all",
        "20/20/0 0/0/0 0/0/0, alone",
        "100/10/0/10, for all",
        "100/9/0/9, not",
        "19/19/0/19, not",
        "100/10/0/10 100/10/0/10 100/0/0, for all",
        "100/19/0/19 100/1/0/1, alone",
        "100/7/0/7 100/7/0/7 100/6/0/6 100/0/0, for all",
        "100/7/0/7 100/6/0/6 100/6/0/6 100/0/0, not",
        "100/7/0/7 100/7/0/7 100/7/0/7 100/0/0 100/0/0, not",
        "100/15/0/15 100/5/0/5, for all",
        "100/15/0/15 100/5/0/5 100/0/0, for all",
        "0/0/0 20/20/0 1/0/0, not",
        "20/20/0 1/0/0, alone",
        "20/20/0 1/1/0 1/0/0, for all",
        "20/20/0 1/1/0 99/0/0, alone"
    })
    void breakerOpensAtItsThresholds(String instances, String opens) {
        List<RecentCalls> counts = Stream.of(instances.split(" ", -1))
                .map(each -> Stream.of(each.split("/", -1))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .map(numbers -> new RecentCalls(
                        new CallCounts(numbers[0], numbers[1], numbers[2]), numbers.length > 3 ? numbers[3] : 0))
                .toList();

        String first = OpeningDecision.opensAlone(counts.get(0), OPTIONS) ? "alone" : "not";
        assertThat(OpeningDecision.opensForAll(counts, OPTIONS) ? "for all" : first)
                .isEqualTo(opens);
    }

    @ParameterizedTest
    @CsvSource({
        "minimumVotingInstances, 3, true",
        "minimumVotingInstances, 4, false",
        "consecutiveFailureThreshold, 0, false"
    })
    void failuresInARowObeyTheOptions(String option, String value, boolean opens) {
        List<RecentCalls> three = Collections.nCopies(3, new RecentCalls(new CallCounts(100, 7, 0), 7));

        assertThat(OpeningDecision.opensForAll(
                        three,
                        OPTIONS.toBuilder().properties(Map.of(option, value)).build()))
                .isEqualTo(opens);
    }

    @ParameterizedTest
    @CsvSource({"49, 0, 0, false", "50, 0, 0, true", "1, 0, 1, true", "0, 100, 0, false"})
    void voteNeedsARateOrAFailureAsTheLatestCall(int failures, int slow, int streak, boolean mayVote) {
        RecentCalls calls = new RecentCalls(new CallCounts(100, failures, slow), streak);

        assertThat(OpeningDecision.mayVote(
                        calls, CircuitBreakerOptions.builder().build()))
                .isEqualTo(mayVote);
    }
}
