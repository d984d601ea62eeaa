package io.quorate.spring.internal.client;

import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.SessionOptions;
import io.quorate.spring.QuorateBuilderCustomizer;
import io.quorate.spring.QuorateConnectionDetails;
import io.quorate.spring.internal.client.QuorateProperties.Start;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Creates the backend and the client. The backend is the first of these: a bean of the application, a member in this
 * instance, the URI in {@code quorate.uri}, or the application's PostgreSQL.
 *
 * <p>Spring destroys a bean before those that it depends on: first the client, which releases everything it holds, then
 * the backend, and at last the member.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(QuorateProperties.class)
@Import({MemberConfiguration.class, PostgresConfiguration.class, FenceConfiguration.class, MissingSpringCloud.class})
public class ClientConfiguration {

    @Bean
    @ConditionalOnMissingBean({QuorateConnectionDetails.class, Backend.class})
    QuorateConnectionDetails quorateConnectionDetails(QuorateProperties properties, Environment environment) {
        Optional<String> ofMember = MemberSettings.anyName(environment);
        if (ofMember.isPresent()) {
            throw new StartException(
                    ofMember.get() + " is set, but the class path has no embedded quorum.",
                    "Add the dependency io.quorate:quorate-backend-embedded.",
                    null);
        }
        String uri = properties.uri();
        if (uri == null || uri.isBlank()) {
            throw BackendChoice.missing();
        }
        return () -> uri;
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    Backend quorateBackend(QuorateConnectionDetails details) {
        if (Backends.startsMember(details.uri())) {
            // A member behind a URI would be missing from the application's readiness and metrics.
            throw new StartException(
                    "The starter does not start a member from a member: URI.",
                    "Remove quorate.uri, and set quorate.member.config to the path of the member's properties file.",
                    null);
        }
        try {
            return Backends.create(details.uri());
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "Quorate cannot use the URI of its backend: " + e.getMessage(),
                    "Correct quorate.uri, or add the quorate-backend-* dependency for its scheme."
                            + " Credentials belong in a bean of type Backend.",
                    e);
        }
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    Quorate quorate(
            Backend backend,
            QuorateProperties properties,
            Environment environment,
            BeanFactory beans,
            ObjectProvider<QuorateBuilderCustomizer> customizers,
            ObjectProvider<QuorateListener> listeners)
            throws InterruptedException {
        UnknownProperties.refuse(environment);
        // A test that replaces the backend still has the properties of production.
        if (properties.postgres().isSet()
                && !beans.containsBean(PostgresConfiguration.BACKEND)
                && !BackendChoice.isPrivate(backend)) {
            throw new StartException(
                    "A property below quorate.postgres is set, but Quorate does not use the application's data source.",
                    "Remove quorate.postgres.*. A postgresql:// URI takes these settings as parameters.",
                    null);
        }
        String name = properties.ownerName();
        Quorate.Builder builder = Quorate.builder();
        apply("quorate.owner-name", () -> builder.ownerName(name == null ? OwnerName.of(environment) : name));
        Duration timeout = properties.sessionTimeout();
        if (timeout != null) {
            apply("quorate.session-timeout", () -> builder.sessionTimeout(timeout));
        }
        apply("quorate.operation-timeout", () -> builder.operationTimeout(properties.operationTimeout()));
        String namespace = properties.namespace();
        if (namespace != null) {
            apply("quorate.namespace", () -> builder.namespace(Key.of(namespace)));
        }
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        listeners.orderedStream().forEach(builder::listener);
        BackendChoice.report(backend, namespace == null ? "/" : namespace);
        try {
            return properties.start() == Start.LAZILY ? builder.openLazily(backend) : builder.open(backend);
        } catch (IllegalArgumentException e) {
            // This check cannot come first, because a customizer may replace the timeout with one that is valid.
            if (timeout != null) {
                SessionOptions session =
                        SessionOptions.builder("any").timeout(timeout).build();
                apply("quorate.session-timeout", () -> backend.capabilities().check(session));
            }
            throw e;
        }
    }

    private static void apply(String property, Runnable setter) {
        try {
            setter.run();
        } catch (IllegalArgumentException | InvalidKeyException e) {
            throw new StartException(
                    property + " is not valid: " + e.getMessage() + ".", "Correct the property, or remove it.", e);
        }
    }

    /** Creates the client at the start, even if {@code spring.main.lazy-initialization} is set. */
    @Bean
    static LazyInitializationExcludeFilter quorateEagerClient() {
        return (beanName, definition, type) -> type == Quorate.class;
    }
}
