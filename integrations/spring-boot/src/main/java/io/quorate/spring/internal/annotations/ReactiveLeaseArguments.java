package io.quorate.spring.internal.annotations;

import io.quorate.spring.internal.calls.LeasedCalls;
import java.lang.reflect.Method;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.MethodParameter;
import org.springframework.web.reactive.BindingContext;
import org.springframework.web.reactive.config.WebFluxConfigurer;
import org.springframework.web.reactive.result.method.HandlerMethodArgumentResolver;
import org.springframework.web.reactive.result.method.annotation.ArgumentResolverConfigurer;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Does for WebFlux what {@link LeaseArguments} does for Spring MVC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(WebFluxConfigurer.class)
class ReactiveLeaseArguments {

    @Bean
    WebFluxConfigurer quorateReactiveLeaseArguments() {
        return new Resolver();
    }

    private static final class Resolver implements WebFluxConfigurer, HandlerMethodArgumentResolver {

        @Override
        public void configureArgumentResolvers(ArgumentResolverConfigurer resolvers) {
            resolvers.addCustomResolver(this);
        }

        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            Method method = parameter.getMethod();
            return LeasedCalls.isLease(parameter.getParameterType()) && method != null && MethodRules.isGuarded(method);
        }

        @Override
        public Mono<Object> resolveArgument(
                MethodParameter parameter, BindingContext binding, ServerWebExchange exchange) {
            return Mono.empty();
        }
    }
}
