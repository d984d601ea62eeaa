package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.job.JobRun;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.RefusedAnnotationsTest.Refused;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kotlin.sequences.Sequence;
import org.apache.ibatis.cursor.Cursor;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Each alternative of the rules for methods. {@link RefusedAnnotationsTest} shows that the startup applies them. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
final class MethodRulesTest {

    abstract static class Methods
            implements InitializingBean, DisposableBean, CommandLineRunner, SmartInitializingSingleton {
        @Locked("a")
        abstract String value(Lease any, LockLease lock, int id);

        @LeaderOnly("a")
        protected abstract void term(Lease any, Leadership term);

        @LeaderOnly("a")
        @Scheduled(fixedRate = 1)
        abstract Mono<Void> reactive();

        @LeaderOnly("a")
        abstract CompletionStage<Void> stage(int id);

        @LeaderOnly("a")
        @EventListener(String.class)
        abstract void listener();

        @ClusterScheduled(name = "a")
        abstract CompletableFuture<String> job(Lease any, Leadership term, JobRun run);

        @Locked("a")
        abstract ResponseEntity<String> response();

        @Refused("remove 'private static'")
        @Locked("a")
        private static void hidden() {}

        @Refused("lifecycle")
        @Locked("a")
        @Override
        public abstract void afterPropertiesSet();

        @Refused("lifecycle")
        @Locked("a")
        @Override
        public abstract void destroy();

        @Refused("lifecycle")
        @Locked("a")
        @PreDestroy
        abstract void end();

        @Refused("lifecycle")
        @Locked("a")
        abstract void open();

        @Refused("lifecycle")
        @Locked("a")
        abstract void close();

        @Refused("at the start")
        @LeaderOnly("a")
        @Override
        public abstract void run(String... arguments);

        @Refused("at the start")
        @LeaderOnly("a")
        @Override
        public abstract void afterSingletonsInstantiated();

        @Refused("at the start")
        @LeaderOnly("a")
        abstract void on(ContextRefreshedEvent event);

        @Refused("without a result")
        @LeaderOnly("a")
        abstract int count();

        @Refused("supplies no LockLease")
        @LeaderOnly("a")
        abstract void lockOfALeader(LockLease lock);

        @Refused("supplies no JobRun")
        @LeaderOnly("a")
        abstract void runOfALeader(JobRun run);

        @Refused("supplies no LockLease")
        @ClusterScheduled(name = "a")
        abstract void lockOfAJob(LockLease lock);

        @Refused("no arguments")
        @ClusterScheduled(name = "a")
        abstract void argument(JobRun run, int id);

        @Refused("remove @Scheduled")
        @ClusterScheduled(name = "a")
        @Scheduled(fixedRate = 1)
        @Scheduled(fixedRate = 2)
        abstract void repeated();

        @Refused("asynchronous")
        @Locked("a")
        abstract FutureTask<String> subtype();

        @Refused("asynchronous")
        @Locked("a")
        abstract CompletableFuture<ResponseEntity<Callable<String>>> wrapped();

        @Refused("lazy")
        @Locked("a")
        abstract Stream<String> stream();

        @Refused("lazy")
        @Locked("a")
        abstract IntStream numbers();

        @Refused("lazy")
        @Locked("a")
        abstract Sequence<String> sequence();

        @Refused("lazy")
        @Locked("a")
        abstract Cursor<String> cursor();

        @Refused("lazy")
        @Locked("a")
        abstract Optional<LongStream> optionalStream();

        @Refused("lazy")
        @Locked("a")
        abstract CompletableFuture<ResponseEntity<Stream<String>>> wrappedStream();

        @Locked("a")
        abstract Iterable<String> iterable();

        @Locked("a")
        abstract Iterator<String> iterator();

        @Locked("a")
        abstract Optional<List<String>> optionalList();

        @Locked("a")
        abstract InputStream bytes();

        @Refused("@Async")
        @Locked("a")
        @Async
        abstract void background();

        @Refused("asynchronous")
        @Locked("a")
        abstract ResponseEntity<Flow.Publisher<String>> streamed();

        @Refused("asynchronous")
        @Locked("a")
        abstract Mono<ResponseEntity<Flux<String>>> fluxInMono();

        @Refused("without a result")
        @LeaderOnly("a")
        abstract Mono<String> reactiveValue();

        @Refused("inject CurrentLease")
        @LeaderOnly("a")
        @Scheduled(fixedRate = 1)
        abstract void scheduledTerm(Leadership term);

        @Refused("inject CurrentLease")
        @LeaderOnly("a")
        @EventListener
        abstract void listenerTerm(Leadership term);

        @Refused("neither waits")
        @LeaderOnly("a")
        @Scheduled(fixedRate = 1)
        abstract CompletableFuture<Void> scheduledFuture();

        @Refused("lifecycle")
        @Locked("a")
        @PostConstruct
        abstract void begin();

        @Refused("at the start")
        @LeaderOnly("a")
        @EventListener(ApplicationReadyEvent.class)
        abstract void onReady();

        @Refused("supplies no Leadership")
        @Locked("a")
        abstract void termOfALock(Leadership term);
    }

    @Async
    interface Background {
        @Refused("@Async")
        @Locked("a")
        void run();
    }

    @Test
    void onlyMethodsThatCannotWorkAreRefused() {
        RootBeanDefinition definition = new RootBeanDefinition();
        definition.setInitMethodName("open");
        definition.setDestroyMethodName("close");
        for (Class<?> type : List.of(Methods.class, Background.class)) {
            for (Method method : type.getDeclaredMethods()) {
                Throwable failure = catchThrowable(() -> MethodRules.explain(method, () -> {
                    MethodRules.check(definition, method);
                    MethodRules.check(type, method);
                }));
                Refused refused = method.getAnnotation(Refused.class);
                if (refused == null) {
                    assertThat(failure).isNull();
                } else {
                    assertThat(failure)
                            .as(method.getName())
                            .hasMessageContainingAll(method.getName(), refused.value())
                            .hasMessageStartingWith("@"
                                    + method.getAnnotations()[1]
                                            .annotationType()
                                            .getSimpleName() + " cannot")
                            .hasMessageNotContaining("Kotlin");
                }
            }
        }
    }

    @Test
    void subclassInAnotherPackageNeedsAProtectedMethod() throws NoSuchMethodException {
        MethodRules.check(Object.class, Methods.class.getDeclaredMethod("term", Lease.class, Leadership.class));
        assertThatThrownBy(() -> MethodRules.check(Object.class, Methods.class.getDeclaredMethod("response")))
                .hasMessageContaining("make it protected");
    }

    @Test
    void onlyAScheduledMethodNeedsASingleton() throws NoSuchMethodException {
        RootBeanDefinition prototype = new RootBeanDefinition();
        prototype.setScope("prototype");
        MethodRules.check(prototype, Methods.class.getDeclaredMethod("response"));
        assertThatThrownBy(() -> MethodRules.check(prototype, Methods.class.getDeclaredMethod("reactive")))
                .hasMessageContaining("move it to a singleton");
    }
}
