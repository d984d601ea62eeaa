package io.quorate.spring.internal.annotations;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Lease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAnnotationsAutoConfiguration;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.spring.internal.client.StartException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** An annotation either works on a bean, or ends the start. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
final class RefusedAnnotationsTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(QuorateAutoConfiguration.class, QuorateAnnotationsAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:")
            .withUserConfiguration(InterfaceProxies.class);

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class InterfaceProxies {}

    /** Marks a bean that ends the start, with a part of the message. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Refused {
        String value();
    }

    @Refused("remove 'final'")
    static class FinalMethod {
        @LeaderOnly("a")
        final void run() {}
    }

    @Refused("the cache would keep")
    static class CachedFallback {
        @Cacheable("c")
        @Locked(value = "a", fallback = "toString")
        String run() {
            return "";
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Locked("a")
    @interface Exclusive {}

    static class Circular {
        @Autowired
        @Nullable
        Circular self;

        @Exclusive
        void run() {}
    }

    @Test
    void circularReferenceEndsTheStart() {
        assertRefused(
                application.withAllowCircularReferences(true).withUserConfiguration(Circular.class), "with @Lazy");
    }

    @Refused("remove 'private'")
    static class PrivateMethod {
        @Locked("a")
        private void run() {}
    }

    @Refused("remove 'static'")
    static class StaticMethod {
        @ClusterScheduled(name = "a", every = "1h")
        static void run() {}
    }

    @Refused("remove 'final' or 'sealed'")
    static final class FinalClass {
        @Locked("a")
        void run() {}
    }

    @Refused("remove @LeaderOnly")
    static class LeaderJob {
        @LeaderOnly("a")
        @ClusterScheduled(name = "a", every = "1h")
        void run() {}
    }

    @Refused("two methods are the job 'a'")
    static class TwoJobs {
        @ClusterScheduled(name = "a", every = "1h")
        void first() {}

        @ClusterScheduled(name = "a", every = "1d")
        void second() {}
    }

    @Refused("only cron has a zone")
    static class IntervalWithZone {
        @ClusterScheduled(name = "a", every = "1h", zone = "Asia/Tokyo")
        void run() {}
    }

    @Refused("scope 'prototype'")
    @Scope("prototype")
    static class PrototypeJob {
        @ClusterScheduled(name = "a", every = "1h")
        void run() {}
    }

    @Refused("too early")
    static class Early implements BeanPostProcessor {
        @Locked("a")
        void run() {}
    }

    @Refused("too early")
    static class Earliest implements BeanFactoryPostProcessor {
        @Locked("a")
        void run() {}

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}
    }

    @Refused("only the methods of its interfaces")
    static class HiddenByProxy implements Runnable {
        @Override
        @Transactional
        public void run() {}

        @Locked("a")
        public void other() {}
    }

    @Refused("declare void busy(int)")
    static class MissingFallback {
        @Locked(value = "a", fallback = "busy")
        void run(int id) {}
    }

    @Refused("@Transactional has no effect on the fallback busy")
    static class PrivateTransactionalFallback {
        @Locked(value = "a", fallback = "busy")
        void run() {}

        @Transactional
        private void busy() {}
    }

    @Refused("return a list")
    static class LazyResult {
        @Locked("a")
        Stream<String> run() {
            return Stream.empty();
        }
    }

    @Refused("runs unguarded")
    static class OwnFallback {
        @Locked(value = "a", fallback = "run")
        void run() {}
    }

    @Refused("only the name of a lock")
    static class LeaderName {
        @LeaderOnly("#{#id}")
        void run(int id) {}
    }

    record Order(int id) {}

    static class Payment {
        @Locked(value = "${lock:a}", waitTime = "${wait:1s}")
        void pay(Order order) {}
    }

    static class Reminder {
        @LeaderOnly("${leader:a}")
        void remind() {}
    }

    static class Report {
        @ClusterScheduled(
                name = "${job:a}",
                cron = "${cron:@daily}",
                zone = "${zone:UTC}",
                every = "${every:}",
                missedRuns = "${missed:all}",
                tolerance = "${tolerance:1s}",
                repeatLostRuns = "${repeat:true}",
                retries = "${retries:1}",
                retryDelay = "${delay:1s}",
                closeTimeout = "${close:1s}",
                clock = "${clock:}")
        void run() {}
    }

    static Stream<Class<?>> refused() {
        return Stream.of(RefusedAnnotationsTest.class.getDeclaredClasses())
                .filter(type -> type.isAnnotationPresent(Refused.class));
    }

    private static void assertExplains(@Nullable Throwable failure, String... parts) {
        assertThat(Stream.iterate(failure, Objects::nonNull, Throwable::getCause))
                .filteredOn(StartException.class::isInstance)
                .first()
                .asString()
                .contains(parts);
    }

    private static void assertRefused(ApplicationContextRunner runner, String... parts) {
        runner.run(context -> {
            assertThat(context).hasFailed();
            assertExplains(context.getStartupFailure(), parts);
        });
    }

    @ParameterizedTest
    @MethodSource("refused")
    void methodThatCannotBeGuardedEndsTheStart(Class<?> bean) {
        assertRefused(
                application.withUserConfiguration(bean),
                bean.getSimpleName(),
                requireNonNull(bean.getAnnotation(Refused.class)).value());
    }

    @ParameterizedTest
    @CsvSource({
        "lock=, empty",
        "lock=#{#id}, #id is no parameter",
        "lock=#{order.id}, write #order",
        "lock=#order.id, plain text",
        "lock=a/{order}, plain text",
        "lock=#{#order.ib}, no property",
        "lock=#{@none.id}, no bean @none",
        "lock=#{#order, No ending suffix",
        "lock=${none}, placeholder",
        "wait=-1s, negative",
        "wait=soon, waitTime",
        "job=a//b, segment",
        "job=, must not be empty",
        "cron=, exactly one",
        "every=1h, exactly one",
        "cron=61 * * * *, minute",
        "zone=Mars, zone",
        "missed=some, missedRuns",
        "tolerance=-1s, tolerance",
        "repeat=maybe, repeatLostRuns",
        "retries=21, retries",
        "delay=0s, retry delay",
        "close=-1s, close timeout",
        "clock=none, none"
    })
    void badAttributeEndsTheStart(String property, String problem) {
        String[] setting = property.split("=", 2);
        try (BareApplication bare = new BareApplication(Payment.class, Reminder.class, Report.class)) {
            assertExplains(catchThrowable(bare.with(setting[0], setting[1])::refresh), problem);
        }
    }

    @Test
    void annotationWithoutQuorateEndsTheStart() {
        ApplicationContextRunner off = application.withPropertyValues("quorate.enabled=false");
        for (Class<?> bean : List.of(Payment.class, Reminder.class, Report.class)) {
            assertRefused(off.withUserConfiguration(bean), "quorate.enabled=false");
        }
        off.withBean(Report.class)
                .withPropertyValues("cron=-")
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class DeclaredJob {
        @Bean
        ScheduledJob job(Quorate quorate) {
            return ScheduledJob.builder("a", after -> Optional.empty())
                    .task(run -> {})
                    .build(quorate);
        }
    }

    @Test
    void secondJobOfANameEndsTheStart() {
        assertRefused(
                application.withBean("one", Report.class).withBean("two", Report.class), "two methods", "bean 'one'");
        assertRefused(application.withUserConfiguration(Report.class, DeclaredJob.class), "is also the job");
    }

    static class Cleaner implements Runnable {
        @ClusterScheduled(name = "cleaner", every = "1000d")
        @Override
        public void run() {}
    }

    @Lazy
    static class BehindAnInterface {
        @Bean
        Runnable cleaner() {
            return new Cleaner();
        }

        @Bean
        Runnable bystander() {
            return new Thread();
        }
    }

    @Test
    void lazyBeanBehindAnInterfaceGetsItsJob() {
        application.withUserConfiguration(BehindAnInterface.class).run(context -> {
            assertThat(context.getBean(AnnotatedMethods.class).jobs()).hasSize(1);
            assertThat(context.getBeanFactory().containsSingleton("bystander")).isFalse();
        });
    }

    interface Store<T> {
        @Locked("a/#{#p0}")
        @LeaderOnly("a")
        void save(T value, Runnable work);
    }

    @Lazy
    static class LazyStore implements Store<String> {
        @Override
        public void save(String value, Runnable work) {
            work.run();
        }
    }

    @Scope("prototype")
    static class PrototypeStore extends LazyStore {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ScopedStore extends LazyStore {}

    static class ProxiedStore extends LazyStore {
        @Transactional
        public void other() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {LazyStore.class, PrototypeStore.class, ScopedStore.class, ProxiedStore.class})
    void guardWorksInAnyScopeAndThroughAnInterface(Class<?> bean) {
        application.withUserConfiguration(bean).run(context -> {
            CurrentLease current = context.getBean(CurrentLease.class);
            assertThat(current.leads("a"))
                    .as("the only instance leads once it has started")
                    .isTrue();
            @SuppressWarnings("unchecked")
            Store<String> store = context.getBean(Store.class);
            List<Lease> leases = new ArrayList<>();
            store.save("x", () -> leases.addAll(List.of(current.lock(), current.leadership())));
            assertThat(leases).hasSize(2);
        });
    }
}
