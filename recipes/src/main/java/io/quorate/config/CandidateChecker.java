package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.Projection;
import io.quorate.spi.Session;
import io.quorate.spi.WatchBatch;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Answers the checks of publishers for one watcher. An answer exists as long as its candidate.
 *
 * <p>Confined to the serial executor of the watcher. The user's codec and validators run on its callback executor.
 */
final class CandidateChecker implements PersistentWatch.Listener {

    private static final Logger log = EscapingLogger.of(CandidateChecker.class);

    private final ConfigSettings<?> settings;
    private final StatusEntry status;
    private final Function<ConfigEntries, Bytes> answerTo;
    private final Executor serialExecutor;
    private final Projection<SortedMap<Key, Entry>> entries = Projection.entries();
    private final Map<String, StatusEntry> answers = new TreeMap<>();

    /** A state and not events, so that no candidates pile up while the user's code hangs. */
    private final Listeners<Map<String, List<Bytes>>> candidates;

    /** Confined to the callback executor. */
    private final Set<String> checked = new HashSet<>();

    CandidateChecker(
            ConfigSettings<?> settings,
            StatusEntry status,
            Function<ConfigEntries, Bytes> answerTo,
            Executor serialExecutor,
            Executor callbacks) {
        this.settings = settings;
        this.status = status;
        this.answerTo = answerTo;
        this.serialExecutor = serialExecutor;
        this.candidates = new Listeners<>("the checks of configuration '" + settings.name() + "'", callbacks);
        candidates.add(this::checkNew);
    }

    @Override
    public void onSession(Session session) {
        status.use(session);
        answers.values().forEach(answer -> answer.use(session));
    }

    @Override
    public void onBatch(WatchBatch batch) {
        Map<String, List<Bytes>> open =
                CandidateEntries.complete(settings.keys().candidates(), entries.apply(batch));
        keepOnly(open.keySet());
        for (String id : open.keySet()) {
            answers.computeIfAbsent(id, any -> status.sibling(AnswerEntry.suffix(id)));
        }
        if (!open.isEmpty() || candidates.state() != null) {
            candidates.setState(open);
        }
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        log.debug("The watcher of configuration '{}' cannot read candidates, and keeps trying", settings.name(), cause);
    }

    @Override
    public void onClosed(QuorateException cause) {
        close();
    }

    /** Removes all answers. */
    void close() {
        keepOnly(Set.of());
    }

    private void keepOnly(Set<String> ids) {
        answers.forEach((id, answer) -> {
            if (!ids.contains(id)) {
                answer.close();
            }
        });
        answers.keySet().retainAll(ids);
    }

    private void checkNew(Map<String, List<Bytes>> open) {
        checked.retainAll(open.keySet());
        open.forEach((id, parts) -> {
            if (checked.add(id)) {
                check(parts).ifPresent(value -> serialExecutor.execute(() -> answer(id, value)));
            }
        });
    }

    private void answer(String id, Bytes value) {
        StatusEntry answer = answers.get(id);
        if (answer != null) {
            answer.publish(value);
        }
    }

    private Optional<Bytes> check(List<Bytes> parts) {
        try {
            return Optional.of(answerTo.apply(ContentForm.read(ContentForm.join(parts))));
        } catch (IOException e) {
            log.debug("A candidate of configuration '{}' has another format", settings.name(), e);
            return Optional.empty();
        }
    }
}
