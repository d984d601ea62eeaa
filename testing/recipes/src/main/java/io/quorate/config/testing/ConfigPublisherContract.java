package io.quorate.config.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.UpdateParts;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.testing.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Contract of publishers: revisions, the history and rollbacks. Part of {@link ConfigContract}. */
abstract class ConfigPublisherContract extends OneConfigWorld {

    @Test
    void publishOnAnOlderRevisionIsRefusedAndChangesNothing() {
        Quorate a = open("a");
        ConfigPublisher publisher = a.configPublisher(NAME);
        long first = await(publisher.publishAsync(limits(1, 5).ifRevision(0))).revision();
        long second =
                await(publisher.publishAsync(limits(1, 6).ifRevision(first))).revision();

        assertThatThrownBy(() -> await(publisher.publishAsync(limits(1, 7).ifRevision(first))))
                .isInstanceOfSatisfying(CommitFailedException.class, conflict -> {
                    assertThat(conflict.reason()).isEqualTo(CommitFailedException.Reason.UNEXPECTED_REVISION);
                    assertThat(conflict.key()).isEqualTo(ROOT);
                })
                .hasMessageContaining("at revision " + first);
        assertThat(await(publisher.readAsync()).revision()).isEqualTo(second);
        assertThat(await(publisher.readAsync()).entries().text("max")).contains("6");
    }

    @Test
    void onePublisherOfARevisionWins() {
        List<CompletableFuture<ConfigPublisher.Publication>> attempts = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            attempts.add(open("publisher-" + i)
                    .configPublisher(NAME)
                    .publishAsync(limits(i, 10).ifRevision(0)));
        }

        long won = attempts.stream().filter(this::succeeds).count();

        assertThat(won).isEqualTo(1);
    }

    @Test
    void publishersOfDifferentKeysAllSucceed() {
        List<CompletableFuture<ConfigPublisher.Publication>> attempts = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            attempts.add(open("publisher-" + i)
                    .configPublisher(NAME)
                    .publishAsync(ConfigUpdate.create().set("key-" + i, "set")));
        }
        attempts.forEach(this::await);

        ConfigPublisher publisher = open("reader").configPublisher(NAME);
        assertThat(await(publisher.readAsync()).entries().size()).isEqualTo(6);
        assertThat(await(publisher.historyAsync()))
                .extracting(ConfigPublisher.Revision::revision)
                .containsExactly(6L, 5L, 4L, 3L, 2L, 1L);
    }

    @Test
    void historyIsBoundedAndNamesTheAuthors() {
        ConfigPublisher publisher = open("a").configPublisher(NAME);
        for (int i = 1; i <= UpdateParts.DEFAULT_HISTORY + 3; i++) {
            await(publisher.publishAsync(limits(1, i).by("ana").because("try\n" + i)));
        }

        List<ConfigPublisher.Revision> history = await(publisher.historyAsync());

        assertThat(history).hasSize(UpdateParts.DEFAULT_HISTORY);
        assertThat(history.get(0).comment()).isEqualTo("try\n" + (UpdateParts.DEFAULT_HISTORY + 3));
        assertThat(history)
                .allSatisfy(publication -> assertThat(publication.author()).isEqualTo("ana"));
        assertThat(history)
                .extracting(ConfigPublisher.Revision::revision)
                .isSortedAccordingTo((x, y) -> Long.compare(y, x));
    }

    @Test
    void rollbackBringsBackExactlyWhatWas() {
        Quorate a = open("a");
        ConfigPublisher publisher = a.configPublisher(NAME);
        long good = await(publisher.publishAsync(limits(1, 5))).revision();
        ConfigEntries content = await(publisher.readAsync()).entries();
        await(publisher.publishAsync(
                ConfigUpdate.create().set("max", "50").set("extra/deep", "x").remove("min")));

        ConfigPublisher.Publication back =
                await(publisher.publishAsync(ConfigUpdate.rollbackTo(good).by("ana")));

        assertThat(back.revision()).isGreaterThan(good);
        assertThat(await(publisher.historyAsync()).get(0).comment()).contains("revision " + good);
        assertThat(await(publisher.readAsync()).entries()).isEqualTo(content);
        assertThatThrownBy(() -> await(
                        publisher.publishAsync(ConfigUpdate.rollbackTo(good + 5).by("ana"))))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("not kept")
                .hasMessageContaining(Long.toString(good));
    }

    @Test
    void differenceNamesWhatWasAddedRemovedAndModified() {
        ConfigPublisher publisher = open("a").configPublisher(NAME);
        long from = await(publisher.publishAsync(limits(1, 5))).revision();
        long to = await(publisher.publishAsync(ConfigUpdate.create()
                        .set("max", "6")
                        .set("timeout", "1s")
                        .remove("min")))
                .revision();

        ConfigPublisher.Difference difference = await(publisher.diffAsync(from, to));

        assertThat(difference.added()).containsExactly("timeout");
        assertThat(difference.removed()).containsExactly("min");
        assertThat(difference.modified()).containsExactly("max");
        assertThat(difference.before("max")).contains(Bytes.utf8("5"));
        assertThat(difference.after("max")).contains(Bytes.utf8("6"));
        assertThat(difference).hasToString(from + " -> " + to + ", - min, + timeout, * max");
    }

    @Test
    void replacementByEqualEntriesChangesNothing() {
        Quorate a = open("a");
        ConfigEntries entries = ConfigEntries.ofText(Map.of("a", "1", "a/b", "2", "hosts[https://example.org]", "3"));
        publish(a, ConfigUpdate.create().set("other", "0"));

        assertThat(publish(a, ConfigUpdate.replaceAll(entries)).isChange()).isTrue();
        assertThat(publish(a, ConfigUpdate.replaceAll(entries)))
                .isEqualTo(new ConfigPublisher.Publication(2, false, Optional.empty(), Optional.empty()));
        assertThat(await(a.configPublisher(NAME).readAsync())).isEqualTo(new ConfigPublisher.Content(2, entries));
    }

    @Test
    void lengthOfTheHistoryHoldsForLaterPublishers() {
        Quorate a = open("a");
        publish(a, uniform(1, 1));
        publish(a, uniform(1, 2));
        publish(a, uniform(1, 3));

        publish(a, uniform(1, 3).keepHistory(2));
        publish(open("b"), uniform(1, 4));

        assertThat(await(a.configPublisher(NAME).historyAsync()))
                .extracting(ConfigPublisher.Revision::revision)
                .containsExactly(4L, 3L);
        assertThat(await(session(a).list(REVISIONS, Listing.Content.KEYS, Read.LATEST))
                        .keys())
                .hasSize(2);
    }

    @Test
    void deletionLeavesNoEntry() {
        Quorate a = open("a");
        ConfigPublisher publisher = a.configPublisher(NAME);
        await(a.commitAsync(Commit.builder()
                .create(ROOT.resolve("old/tree"), Bytes.utf8("1"))
                .build()));
        publish(a, limits(1, 5));
        publish(a, limits(1, 6));

        assertThat(await(publisher.deleteAsync())).isTrue();

        assertThat(await(session(a).snapshot(ROOT)).entries()).isEmpty();
        assertThat(await(session(a).snapshot(REVISIONS)).entries()).isEmpty();
        assertThat(await(publisher.deleteAsync())).isFalse();
    }

    @Test
    void publishWhoseReplyWasLostHappensOnce() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate a = open("a");
        ConfigPublisher publisher = a.configPublisher(NAME);
        publish(a, limits(1, 5));
        fixture().loseNextReply(session(a));

        ConfigPublisher.Publication published = publish(a, limits(1, 6));

        assertThat(await(publisher.historyAsync())).hasSize(2);
        assertThat(await(publisher.readAsync()).revision()).isEqualTo(published.revision());
    }

    @Test
    void publishThatIsRefusedOnTheEventLoopPublishesNothing() {
        Quorate client = open("a");
        ConfigPublisher publisher = client.configPublisher(NAME);
        ConfigPublisher.Publication first = await(publisher.publishAsync(uniform(1, 1)));
        ConfigPublisher.Publication second = await(publisher.publishAsync(uniform(1, 2)));
        List<Throwable> refusals = new CopyOnWriteArrayList<>();

        await(client.context().session()).eventLoop().execute(() -> {
            refusals.add(catchThrowable(() -> publisher.publish(uniform(1, 3))));
            refusals.add(catchThrowable(() ->
                    publisher.publish(ConfigUpdate.rollbackTo(first.revision()).by("ana"))));
        });
        eventually(() -> refusals.size() == 2, "both calls have returned");

        assertThat(refusals)
                .allSatisfy(refusal -> assertThat(refusal)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("asynchronous"));
        // An earlier request would be published before this one.
        ConfigPublisher.Publication last = await(publisher.publishAsync(uniform(1, 4)));
        assertThat(await(publisher.historyAsync()))
                .extracting(ConfigPublisher.Revision::revision)
                .containsExactly(last.revision(), second.revision(), first.revision());
    }

    @Test
    void badKeyIsRefusedBeforeAnythingIsPublished() {
        ConfigPublisher publisher = open("a").configPublisher(NAME);

        for (String key : List.of("", "a\nb", "x".repeat(1025))) {
            assertThatThrownBy(() -> publisher.publishAsync(limits(1, 5).set(key, "1")))
                    .isInstanceOf(InvalidKeyException.class);
        }

        assertThat(await(publisher.readAsync()).revision()).isZero();
    }

    private boolean succeeds(CompletableFuture<?> future) {
        try {
            await(future);
            return true;
        } catch (CommitFailedException e) {
            return false;
        }
    }
}
