package io.quorate.spring.autoconfigure;

import io.quorate.LockBusyException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.mvc.annotation.ResponseStatusExceptionResolver;
import reactor.core.publisher.Mono;

/**
 * Answers with the HTTP status 409 if the application does not handle a {@link LockBusyException}. With 503, gateways
 * would eject a healthy instance.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication
class BusyLockStatus {

    /** Follows Spring MVC's own resolvers, which have the order 0 and call the application's handlers. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(HandlerExceptionResolver.class)
    static class InMvc {

        @Bean
        ConflictResolver quorateBusyLockResolver() {
            ConflictResolver resolver = new ConflictResolver();
            resolver.setOrder(1);
            return resolver;
        }
    }

    /** Precedes Spring Boot's error page, which has the order -1. The application's beans win a tie. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class InWebFlux {

        @Bean
        @Order(-2)
        WebExceptionHandler quorateBusyLockHandler() {
            return (exchange, failure) -> Mono.error(
                    failure instanceof LockBusyException
                            ? new ResponseStatusException(HttpStatus.CONFLICT, failure.getMessage(), failure)
                            : failure);
        }
    }

    /** Resolves a busy lock, also as a cause, as Spring resolves an exception with {@code ResponseStatus}. */
    static final class ConflictResolver extends ResponseStatusExceptionResolver {

        @Override
        protected @Nullable ModelAndView doResolveException(
                HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception failure) {
            if (failure instanceof LockBusyException) {
                return super.doResolveException(
                        request, response, handler, new ResponseStatusException(HttpStatus.CONFLICT));
            }
            return failure.getCause() instanceof Exception cause
                    ? doResolveException(request, response, handler, cause)
                    : null;
        }
    }
}
