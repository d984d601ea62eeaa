package io.quorate.spring.internal.monitoring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.quorate.config.RequestCounts;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.ExposableEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.util.function.SingletonSupplier;

/**
 * Counts the HTTP requests that Spring observes, for the error rates of rollouts, which try a new configuration on some
 * instances first. Spring Boot adds the handlers to its observation registry. Without a registry, the counts stay at
 * zero.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication
@ConditionalOnClass(ObservationHandler.class)
class RequestObservations {

    @Bean
    @ConditionalOnMissingBean
    RequestCounts quorateRequestCounts() {
        return new RequestCounts();
    }

    @Bean
    Responses quorateResponses(RequestCounts counts, ObjectProvider<ActuatorPaths> actuator) {
        // The endpoints need the observation registry, which needs the handlers. So the first request reads the paths.
        return new Responses(
                counts,
                SingletonSupplier.of(
                        () -> actuator.getIfAvailable(() -> List::of).read()));
    }

    /** Returns the paths below which Actuator answers. */
    interface ActuatorPaths {
        List<String> read();
    }

    /** Counts each response of the application as a success or an error. */
    record Responses(RequestCounts counts, Supplier<List<String>> ignoredPaths) {

        void count(String path, int status, @Nullable Throwable failure) {
            for (String ignored : ignoredPaths.get()) {
                if (path.startsWith(ignored)
                        && (path.length() == ignored.length() || path.charAt(ignored.length()) == '/')) {
                    return;
                }
            }
            // Spring also records the exceptions that it has turned into a 4xx status.
            if (status >= 500 || (status < 400 && failure != null)) {
                counts.recordError();
            } else {
                counts.recordSuccess();
            }
        }
    }

    /** Asks Actuator for its paths, which include additional ones such as {@code /livez}. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(PathMappedEndpoints.class)
    static class WithActuator {

        @Bean
        ActuatorPaths quorateActuatorPaths(ObjectProvider<PathMappedEndpoints> endpoints) {
            return () -> endpoints.stream()
                    .flatMap(WithActuator::paths)
                    .filter(path -> path.length() > 1)
                    .toList();
        }

        private static Stream<String> paths(PathMappedEndpoints endpoints) {
            String base = endpoints.getBasePath();
            Stream<String> additional = endpoints.stream()
                    .flatMap(endpoint -> endpoint instanceof ExposableEndpoint<?> exposed
                            ? endpoints.getAdditionalPaths(WebServerNamespace.SERVER, exposed.getEndpointId()).stream()
                            : Stream.empty());
            return Stream.concat(base.length() > 1 ? Stream.of(base) : endpoints.getAllPaths().stream(), additional);
        }
    }

    /** Follows the observations of a servlet application. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class OfServlets {

        @Bean
        ObservationHandler<?> quorateServletRequests(Responses responses) {
            return new ServletHandler(responses);
        }
    }

    /** Follows the observations of a WebFlux application. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class OfWebFlux {

        @Bean
        ObservationHandler<?> quorateReactiveRequests(Responses responses) {
            return new ReactiveHandler(responses);
        }
    }

    private record ServletHandler(Responses responses) implements ObservationHandler<ServerRequestObservationContext> {

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof ServerRequestObservationContext;
        }

        @Override
        public void onStop(ServerRequestObservationContext context) {
            HttpServletRequest request = context.getCarrier();
            HttpServletResponse response = context.getResponse();
            if (request != null && response != null) {
                // A request that a filter has answered has no pattern.
                String pattern = context.getPathPattern();
                String path = pattern != null ? pattern : String.valueOf(request.getServletPath());
                responses.count(path, response.getStatus(), context.getError());
            }
        }
    }

    private record ReactiveHandler(Responses responses)
            implements ObservationHandler<
                    org.springframework.http.server.reactive.observation.ServerRequestObservationContext> {

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context
                    instanceof org.springframework.http.server.reactive.observation.ServerRequestObservationContext;
        }

        @Override
        public void onStop(
                org.springframework.http.server.reactive.observation.ServerRequestObservationContext context) {
            var request = context.getCarrier();
            ServerHttpResponse response = context.getResponse();
            // A request that its client has abandoned has no outcome.
            if (request != null && response != null && !context.isConnectionAborted()) {
                String pattern = context.getPathPattern();
                HttpStatusCode status = response.getStatusCode();
                responses.count(
                        pattern != null
                                ? pattern
                                : request.getPath().pathWithinApplication().value(),
                        status == null ? 200 : status.value(),
                        context.getError());
            }
        }
    }
}
