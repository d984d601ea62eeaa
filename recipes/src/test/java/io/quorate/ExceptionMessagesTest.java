package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.QuorateException.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every failure says what the caller may conclude, names what it is about, and what to do next. */
class ExceptionMessagesTest {

    private static final Key KEY = Key.of("/some/key");
    private static final SessionId SESSION = new SessionId(0x2a);

    static Stream<Arguments> failures() {
        Entry entry = new Entry(KEY, null, 3, 7, null, Instant.EPOCH);
        return Stream.of(
                failure(CommitFailedException.keyExists(2, KEY), Outcome.DID_NOT_HAPPEN, "operation 2", "/some/key"),
                failure(CommitFailedException.noSuchKey(2, KEY), Outcome.DID_NOT_HAPPEN, "operation 2", "/some/key"),
                failure(
                        CommitFailedException.hasChildren(2, KEY),
                        Outcome.DID_NOT_HAPPEN,
                        "operation 2",
                        "delete them first"),
                failure(CommitFailedException.parentIsOwned(2, KEY), Outcome.DID_NOT_HAPPEN, "operation 2", "below"),
                failure(
                        CommitFailedException.foreignEntry(0, KEY, "v2-1"),
                        Outcome.DID_NOT_HAPPEN,
                        "/some/key",
                        "v2-1",
                        "upgrade"),
                failure(
                        CommitFailedException.unexpectedRevision(2, KEY, 7),
                        Outcome.DID_NOT_HAPPEN,
                        "revision 7",
                        "read it again"),
                failure(
                        CommitFailedException.guardFailed(1, Guard.exists(KEY)),
                        Outcome.DID_NOT_HAPPEN,
                        "guard 1",
                        "not exist"),
                failure(
                        CommitFailedException.guardFailed(1, Guard.unchanged(entry)),
                        Outcome.DID_NOT_HAPPEN,
                        "guard 1",
                        "revision 7",
                        "read it again"),
                failure(
                        CommitFailedException.guardFailed(1, new Guard.HeldBy(KEY, 99)),
                        Outcome.DID_NOT_HAPPEN,
                        "guard 1",
                        "token 99",
                        "acquire again"),
                failure(
                        new InvalidKeyException("a//b", "a rule", 4),
                        Outcome.DID_NOT_HAPPEN,
                        "a//b",
                        "a rule",
                        "position 4"),
                failure(new TooLargeException("things", 3, 5), Outcome.DID_NOT_HAPPEN, "things", "3", "5", "split"),
                failure(
                        new TimeoutExceededException("acquiring", Duration.ofSeconds(2), "busy"),
                        Outcome.DID_NOT_HAPPEN,
                        "acquiring",
                        "2 s",
                        "busy"),
                failure(new SessionClosedException(SESSION), Outcome.GONE, "0x2a", "open a new session"),
                failure(new SessionExpiredException(SESSION), Outcome.GONE, "0x2a", "open a new session"),
                failure(
                        new OwnershipLostException("lock /a", 17, "expired"),
                        Outcome.GONE,
                        "lock /a",
                        "17",
                        "expired",
                        "acquire again"));
    }

    private static Arguments failure(QuorateException failure, Outcome outcome, String... parts) {
        return Arguments.of(failure, outcome, List.of(parts));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void messageNamesWhatHappenedAndWhatToDo(QuorateException failure, Outcome outcome, List<String> parts) {
        assertThat(failure.outcome()).isEqualTo(outcome);
        assertThat(failure).hasMessageContainingAll(parts.toArray(CharSequence[]::new));
    }

    @Test
    void failuresOfACommitNameTheirPosition() {
        for (CommitFailedException failure : List.of(
                CommitFailedException.keyExists(2, KEY),
                CommitFailedException.noSuchKey(2, KEY),
                CommitFailedException.hasChildren(2, KEY),
                CommitFailedException.unexpectedRevision(2, KEY, 1),
                CommitFailedException.parentIsOwned(2, KEY),
                CommitFailedException.guardFailed(2, Guard.exists(KEY)))) {
            assertThat(failure.index()).isEqualTo(2);
            assertThat(failure.key()).isEqualTo(KEY);
        }
    }

    @Test
    void failuresWithAMessageOfTheirBackendKeepItAndTheirCause() {
        IllegalStateException cause = new IllegalStateException("cause");
        assertThat(List.of(
                        new BackendUnavailableException("m", cause),
                        new BackendUnavailableException(BackendUnavailableException.Reason.NO_QUORUM, "m", cause),
                        new BackendUnavailableException(BackendUnavailableException.Reason.OVERLOADED, "m", cause),
                        new BackendUnavailableException(BackendUnavailableException.Reason.STORAGE_FULL, "m", cause),
                        new BackendUnavailableException(BackendUnavailableException.Reason.OLDER_STATE, "m", cause),
                        new AccessDeniedException("m", cause)))
                .allSatisfy(failure -> {
                    assertThat(failure).hasMessage("m").hasCause(cause);
                    assertThat(failure.outcome()).isEqualTo(Outcome.DID_NOT_HAPPEN);
                });
        assertThat(new OutcomeUnknownException("m", cause).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void unavailableBackendMaySayWhenToRetry() {
        assertThat(new BackendUnavailableException(
                                BackendUnavailableException.Reason.OVERLOADED, "m", Duration.ofSeconds(3), null)
                        .retryAfter())
                .contains(Duration.ofSeconds(3));
        assertThat(new BackendUnavailableException("m", null).retryAfter()).isEmpty();
    }
}
