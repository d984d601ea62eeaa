package io.quorate.spring.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.config.ConfigPublisher.Evidence;
import io.quorate.config.RequestCounts;
import io.quorate.config.Rollout;
import io.quorate.spi.Backend;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.spring.internal.imports.ImportFixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.http.server.reactive.MockServerHttpResponse;
import org.springframework.web.reactive.function.server.HandlerStrategies;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;

/** The request counts of a WebFlux application. The shop's tests cover a servlet application with Actuator. */
final class RequestObservationsTest extends ImportFixture {

    private final ReactiveWebApplicationContextRunner application = new ReactiveWebApplicationContextRunner()
            .withBean(Backend.class, ensemble::backend)
            .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class));

    @Test
    void exceptionsAndServerErrorsCountButClientErrorsDoNot() {
        RouterFunction<ServerResponse> routes = RouterFunctions.route()
                .GET("/orders", request -> ServerResponse.ok().build())
                .GET("/busy", request -> ServerResponse.status(503).build())
                .GET("/broken", request -> Mono.error(new IllegalStateException()))
                .GET("/refused", request -> Mono.error(new ResponseStatusException(HttpStatus.CONFLICT)))
                .build();
        application.run(shop -> {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(shop.getBean(ObservationHandler.class));
            HttpHandler server = WebHttpHandlerBuilder.webHandler(RouterFunctions.toWebHandler(routes))
                    .exceptionHandlers(handlers ->
                            handlers.addAll(HandlerStrategies.withDefaults().exceptionHandlers()))
                    .observationRegistry(registry)
                    .build();

            for (String path : new String[] {"/orders", "/busy", "/broken", "/refused", "/missing"}) {
                server.handle(MockServerHttpRequest.get(path).build(), new MockServerHttpResponse())
                        .block(LIMIT);
            }

            assertThat(shop.getBean(RequestCounts.class)).hasToString("3 successes, 2 errors");
        });
    }

    @Test
    void applicationWithoutObservationsGetsNoEvidence() {
        application
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
                .withUserConfiguration(RolloutHealthTest.Shop.class)
                .run(shop -> {
                    assertThat(shop).hasNotFailed().doesNotHaveBean(ObservationRegistry.class);

                    Evidence evidence = operator.configPublisher("limits")
                            .rollOut(set("size", "2"), Rollout.inStages("1").bake(Duration.ZERO))
                            .evidence()
                            .orElseThrow();

                    assertThat(evidence.isSufficient()).isFalse();
                    assertThat(evidence.summary()).startsWith("no evidence about errors: 0 of 0 requests");
                });
    }
}
