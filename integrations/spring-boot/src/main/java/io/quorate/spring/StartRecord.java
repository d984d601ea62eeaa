package io.quorate.spring;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigSnapshot;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Fields;
import io.quorate.recipe.RecipeKeys;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.slf4j.Logger;
import org.springframework.util.DigestUtils;

/**
 * Remembers in the backend with which revision of an import an application has last started, and whether a start with
 * another one has failed since.
 *
 * <p>No check can foresee all values that end a start. So the start after a failed one uses the revision that has
 * worked. The one after that tries the newest revision again, because the cause may have been another.
 */
final class StartRecord {

    private static final Logger log = EscapingLogger.of(StartRecord.class);

    private static final Key ROOT = Key.of("/config-starts");
    private static final String HEADING = "quorate configuration start 1";
    private static final long NONE = -1;

    private final Quorate quorate;
    private final String name;
    private final Key key;
    private long worked = NONE;
    private long failed = NONE;

    /** The revision of this start. */
    private long used = NONE;

    private boolean isCanary;

    StartRecord(Quorate quorate, String name, String application) {
        this.quorate = quorate;
        this.name = name;
        this.key = RecipeKeys.of(ROOT, name)
                .child(DigestUtils.md5DigestAsHex(application.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the properties to start with: those of a snapshot, unless the last start has failed with them. */
    Map<String, String> choose(ConfigSnapshot<Map<String, String>> newest, ConfigCodec<Map<String, String>> codec)
            throws InterruptedException {
        used = newest.revision();
        try {
            quorate.get(key)
                    .flatMap(Entry::optionalValue)
                    .flatMap(value -> Fields.parse(HEADING, value))
                    .ifPresent(fields -> {
                        worked = fields.number("worked");
                        failed = fields.number("failed");
                    });
            if (failed == used && worked != NONE) {
                Map<String, String> earlier = codec.decode(
                        worked == 0
                                ? ConfigEntries.EMPTY
                                : quorate.configPublisher(name)
                                        .diff(worked, worked)
                                        .to()
                                        .entries());
                log.error(
                        "The last start with revision {} of '{}' failed, so this one creates its beans with"
                                + " revision {}. Look for the cause, and roll back if it is a value",
                        failed,
                        name,
                        worked);
                used = worked;
                return earlier;
            }
        } catch (QuorateException e) {
            log.warn("The application cannot use the record of its last start with '{}': {}", name, e.getMessage());
        }
        // A canary never gets into the history, so no later start could return to it.
        isCanary = newest.origin() == ConfigSnapshot.Origin.CANARY;
        return newest.value();
    }

    /** Returns whether the application has ever started with this import. */
    boolean hasEverStarted() {
        return worked != NONE;
    }

    /** Stores the outcome of this start. */
    void end(boolean hasStarted) {
        long nowWorked = hasStarted && !isCanary ? used : worked;
        long nowFailed = hasStarted || used == worked ? NONE : used;
        if (nowWorked == worked && nowFailed == failed) {
            return;
        }
        Bytes value =
                new Fields().put("worked", nowWorked).put("failed", nowFailed).format(HEADING);
        try {
            quorate.commit((quorate.get(key).isPresent()
                            ? Commit.builder().update(key, value)
                            : Commit.builder().create(key, value))
                    .build());
        } catch (CommitFailedException e) {
            // Another instance has just stored its own start.
        } catch (QuorateException e) {
            log.warn("The application cannot store the outcome of its start with '{}': {}", name, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
