package io.quorate.spring.cloud;

import io.quorate.Incubating;
import io.quorate.Quorate;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/** Creates Spring Cloud's discovery clients. Also registers the application, unless it has another service registry. */
@AutoConfiguration(
        after = QuorateAutoConfiguration.class,
        afterName = {
            "org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistryAutoConfiguration",
            "org.springframework.cloud.netflix.eureka.EurekaClientAutoConfiguration",
            "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistryAutoConfiguration"
        },
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnClass(name = "org.springframework.cloud.client.discovery.DiscoveryClient")
@ConditionalOnProperty(
        name = {"quorate.enabled", "quorate.discovery.enabled", "spring.cloud.discovery.enabled"},
        matchIfMissing = true)
@EnableConfigurationProperties(DiscoveryProperties.class)
@Incubating
public final class QuorateDiscoveryAutoConfiguration {

    QuorateDiscoveryAutoConfiguration() {}

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
    QuorateDiscoveryClient quorateDiscoveryClient(Quorate quorate) {
        return new QuorateDiscoveryClient(quorate);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Flux.class)
    @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    static class ReactiveConfiguration {

        @Bean
        ReactiveDiscoveryClient quorateReactiveDiscoveryClient(
                Quorate quorate, ObjectProvider<QuorateDiscoveryClient> blocking) {
            return new QuorateReactiveDiscoveryClient(
                    blocking.getIfAvailable(() -> new QuorateDiscoveryClient(quorate)));
        }
    }

    /** Spring Cloud expects at most one registry. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(ServiceRegistry.class)
    static class RegistryConfiguration {

        @Bean
        QuorateServiceRegistry quorateServiceRegistry(Quorate quorate, DiscoveryProperties properties) {
            return new QuorateServiceRegistry(quorate, properties.drainTime());
        }

        @Bean
        @ConditionalOnMissingBean
        Registration quorateRegistration(
                DiscoveryProperties properties, Environment environment, ObjectProvider<InetUtils> network) {
            return new ApplicationRegistration(properties, environment, network);
        }

        @Bean
        @ConditionalOnMissingBean(AutoServiceRegistration.class)
        @ConditionalOnProperty(name = "spring.cloud.service-registry.auto-registration.enabled", matchIfMissing = true)
        AutoRegistration quorateAutoRegistration(
                QuorateServiceRegistry registry, Registration registration, ApplicationEventPublisher events) {
            return new AutoRegistration(registry, registration, events);
        }
    }
}
