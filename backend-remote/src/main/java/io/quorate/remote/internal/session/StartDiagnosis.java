package io.quorate.remote.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Probes the servers while a session cannot connect, and keeps the last findings for the error. Confined to the event
 * loop. A session that connects within a second causes no probe.
 */
final class StartDiagnosis {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(8);

    private final CuratorSettings settings;
    private final Servers servers;
    private final SessionEventLoop eventLoop;
    private final Consumer<QuorateException> whenHopeless;
    private List<ServerProbe> findings = List.of();
    private @Nullable Subscription timer;
    private boolean stopped;

    StartDiagnosis(
            CuratorSettings settings,
            Servers servers,
            SessionEventLoop eventLoop,
            Consumer<QuorateException> whenHopeless) {
        this.settings = settings;
        this.servers = servers;
        this.eventLoop = eventLoop;
        this.whenHopeless = whenHopeless;
    }

    void start() {
        probeAfter(Collections.min(
                List.of(FIRST_PAUSE, settings.connectionTimeout().dividedBy(4))));
    }

    void stop() {
        stopped = true;
        if (timer != null) {
            timer.close();
        }
    }

    private void probeAfter(Duration pause) {
        timer = eventLoop.schedule(() -> probe(pause), pause);
    }

    private void probe(Duration pause) {
        try {
            servers.probes(settings.connectionTimeout().dividedBy(2))
                    .thenAccept(found -> eventLoop.post(() -> probed(found, pause)));
        } catch (RejectedExecutionException closed) {
            stop();
        }
    }

    private void probed(List<ServerProbe> found, Duration pause) {
        if (stopped) {
            return;
        }
        findings = found;
        if (settings.hasDefaultFactory() && !found.isEmpty() && found.stream().allMatch(ServerProbe::isFinal)) {
            whenHopeless.accept(failure("no session can be opened"));
        } else {
            probeAfter(Collections.min(List.of(LONGEST_PAUSE, pause.multipliedBy(2))));
        }
    }

    /** Returns the error for a connection timeout. */
    QuorateException timedOut() {
        return failure("no session within " + BackendText.format(settings.connectionTimeout()));
    }

    private QuorateException failure(String what) {
        String why = findings.isEmpty()
                ? "none of " + settings.connectString() + " has answered"
                : findings.stream().map(ServerProbe::finding).distinct().collect(Collectors.joining(". "));
        Exception cause = findings.stream()
                .map(ServerProbe::cause)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return new BackendUnavailableException(BackendText.printable(what + ": " + why), cause);
    }
}
