package io.quorate.spring.internal.client;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Explains in a few lines why Quorate kept the application from starting. */
final class StartFailureAnalyzer implements FailureAnalyzer {

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StartException start) {
                return new FailureAnalysis(start.problem(), start.advice(), cause);
            }
            if (cause instanceof BackendUnavailableException) {
                return new FailureAnalysis(
                        "Quorate cannot use its backend: " + cause.getMessage(),
                        "Start the backend, or correct its address in quorate.uri, in spring.datasource.url or in your"
                                + " bean of type Backend. Of several data sources, @QuorateDataSource chooses one."
                                + " With quorate.start=lazily the application starts during an"
                                + " outage, but gets no lock until the backend answers. For a test, add"
                                + " io.quorate:quorate-backend-embedded and set quorate.uri=embedded:",
                        cause);
            }
            if (cause instanceof AccessDeniedException) {
                return new FailureAnalysis(
                        "The backend of Quorate refused this application: " + cause.getMessage(),
                        "Correct the access rights in the backend, or the credentials. quorate.uri cannot contain a password: for PostgreSQL set spring.datasource.password or PGPASSWORD,"
                                + " and for ZooKeeper define a bean of type Backend with ZooKeeperOptions.Builder.authentication.",
                        cause);
            }
        }
        return null;
    }
}
