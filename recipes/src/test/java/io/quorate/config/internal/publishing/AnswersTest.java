package io.quorate.config.internal.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Difference;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.UpdateParts;
import io.quorate.config.internal.binding.KeyUsage;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.InstanceEntry.Reply;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A publisher decides from the stored answers of instances whose codecs differ. */
final class AnswersTest {

    private static final ConfigEntries BEFORE = ConfigEntries.ofText(Map.of("a", "1", "b", "1", "c", "1"));
    private static final ConfigUpdate UPDATE = ConfigUpdate.create().set("a", "2");
    private static final ConfigEntries AFTER = UpdateParts.of(UPDATE).applyTo(BEFORE);

    @Test
    void keyThatOneReleaseReadsAsASecretIsNotPlain() {
        Reply older = reply(Set.of(), keys -> List.of("a", "b").forEach(keys::plain));
        Reply newer = reply(Set.of(), keys -> keys.secret("b"));

        assertThat(decide(UPDATE, older, newer).plainKeys()).containsExactly("a");
        assertThat(decide(UPDATE, newer, older).plainKeys()).containsExactly("a");
    }

    @Test
    void unknownPathInADocumentIsRefusedOnlyIfItIsNew() {
        Consumer<KeyUsage> codec = keys -> keys.unknown("pool/mxa", "unknown key");
        Reply first = reply(Set.of("other"), codec);

        assertThat(decide(UPDATE, first).reasons()).containsExactly("shop: pool/mxa: unknown key");
        assertThat(decide(UPDATE, first, reply(Set.of("pool/mxa"), codec)).reasons())
                .isEmpty();
        assertThat(decide(ConfigUpdate.rollbackTo(1), first).reasons()).isEmpty();
        assertThat(decide(UPDATE.forLaterRelease("pool"), first).reasons()).isEmpty();
        assertThat(decide(UPDATE.forLaterRelease("mxa"), first).reasons()).hasSize(1);
    }

    @Test
    void typoInAGroupOfTheNewerReleaseIsRefused() {
        Reply older = reply(Set.of(), keys -> keys.unknown("pool", "unknown key"));
        Reply newer = reply(Set.of(), keys -> keys.unknown("pool/mxa", "unknown key"));

        assertThat(decide(UPDATE, older, newer).reasons()).containsExactly("shop: pool/mxa: unknown key");
    }

    @ParameterizedTest
    @CsvSource({"b, b, true", "a, a, false", "b, c, false"})
    void rolloutAcceptsOnlyARestartThatWasDueBefore(String key, String dueBefore, boolean isAccepted) {
        Reply reply = reply(Set.of(dueBefore), keys -> keys.needsRestart(key));

        assertThat(decide(new PublishRequest(UPDATE, Optional.empty(), "rollout", false), reply)
                        .isAccepted())
                .isEqualTo(isAccepted);
        assertThat(decide(UPDATE, reply).isAccepted()).isTrue();
    }

    @Test
    void statusLeavesOutTheAnswersThatDoNotFit() {
        String half = "x".repeat(50_000);

        assertThat(status(Set.of(), Map.of(1L, half, 2L, half, 3L, "x"))
                        .fields()
                        .toMap())
                .containsKeys("answer.1", "answer.2")
                .doesNotContainKey("answer.3");
        assertThat(status(Set.of(), Map.of(1L, half.repeat(3))).fields().toMap())
                .containsKey("answer.1");
    }

    @Test
    void longestKeyMayBeSetAndAnInvalidOneRemoved() {
        assertThatCode(() -> PublishRequest.of(UPDATE.set("x".repeat(1024), "1").remove("a\nb")))
                .doesNotThrowAnyException();
    }

    private static ConfigCheck decide(ConfigUpdate update, Reply... replies) {
        return decide(PublishRequest.of(update), replies);
    }

    private static ConfigCheck decide(PublishRequest request, Reply... replies) {
        Difference difference = new Difference(
                new Content(1, BEFORE),
                new Content(0, UpdateParts.of(request.update()).applyTo(BEFORE)));
        return new Answers(List.of(replies), List.of(), new SessionId(99))
                .decide(request, BEFORE, difference, Optional.empty());
    }

    private static Reply reply(Set<String> unapplied, Consumer<KeyUsage> codec) {
        KeyUsage usage = new KeyUsage();
        codec.accept(usage);
        String answer = InstanceEntry.answer(AFTER, List.of(), usage, unapplied, Optional.empty(), Set.of());
        return status(unapplied, Map.of(1L, answer)).replyTo(1, AFTER, Set.of()).orElseThrow();
    }

    /** Returns the status of an instance that already lists some keys as ignored and as waiting for a restart. */
    private static InstanceEntry status(Set<String> unapplied, Map<Long, String> answers) {
        var running = new ConfigSnapshot<>(BEFORE, 1, Origin.BACKEND, Set.of(), unapplied, unapplied, Instant.EPOCH);
        Bytes value = InstanceEntry.format(
                "shop",
                Optional.of(running),
                Optional.empty(),
                Optional.empty(),
                InstanceEntry.Health.NO_CHECK,
                Optional.empty(),
                new TreeMap<>(answers));
        return InstanceEntry.parse(new Entry(Key.of("/ticket"), value, 1, 1, new SessionId(1), Instant.EPOCH))
                .orElseThrow();
    }
}
