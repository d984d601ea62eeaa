package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.job.JobControl;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipes.testing.RecipeModules;
import io.quorate.support.Gate;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import io.quorate.value.ValueCodec;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses each recipe that has no {@code close}. The extension fails a row if it reports a leak. */
class NoFalseLeakTest {

    private static final String NAME = "orders";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @RegisterExtension
    static final QuorateExtension QUORATE =
            QuorateExtension.inMemory(1).withOptions(builder -> builder.namespace(Key.of("/shop")));

    private interface Use {
        void by(Quorate ana, Quorate ben) throws Exception;
    }

    private record Row(Class<?> recipe, Use use) {
        @Override
        public String toString() {
            return recipe.getSimpleName();
        }
    }

    static Stream<Row> rows() {
        return Stream.of(
                contended(DistributedLock.class, client -> client.lock(NAME)),
                contended(DistributedLock.class, client -> client.multiLock(List.of("a", "b"))),
                contended(
                        DistributedReadWriteLock.class,
                        client -> client.readWriteLock(NAME).writeLock()),
                new Row(DistributedSemaphore.class, (ana, ben) -> {
                    ana.semaphore(NAME, 1).setPermits(1);
                    contend(ana.semaphore(NAME, 1), ben.semaphore(NAME, 1));
                }),
                new Row(CircuitBreaker.class, (ana, ben) -> {
                    ben.circuitBreaker(NAME).call(() -> "one call");
                    ana.circuitBreaker(NAME).transitionTo(CircuitBreaker.State.OPEN);
                    await().until(
                                    () -> ana
                                            .context()
                                            .session()
                                            .join()
                                            .snapshot(RecipeRoots.BREAKER_REPORTS)
                                            .join()
                                            .entries()
                                            .stream()
                                            .anyMatch(entry -> entry.owner() != null));
                }),
                new Row(TaskQueue.class, (ana, ben) -> {
                    TaskQueue queue = TaskQueue.builder(NAME).build(ana);
                    queue.put(Bytes.EMPTY);
                    queue.put(Bytes.EMPTY);
                    queue.take(LIMIT).done();
                    // A failed task waits for its retry, which keeps the consumer's watch open.
                    queue.take(LIMIT).close();
                    assertThat(TaskQueue.builder("empty").build(ben).poll(Duration.ZERO))
                            .isEmpty();
                }),
                new Row(
                        DistributedBarrier.class,
                        (ana, ben) -> DistributedBarrier.of(ana, NAME, 1).run(LIMIT, () -> {})),
                new Row(DistributedCountDownLatch.class, (ana, ben) -> {
                    CompletableFuture<Void> zero =
                            DistributedCountDownLatch.of(ana, NAME, 1).awaitAsync();
                    DistributedCountDownLatch.of(ben, NAME, 1).countDown("part");
                    zero.get();
                }),
                new Row(
                        ConfigPublisher.class,
                        (ana, ben) -> ana.configPublisher(NAME)
                                .publish(ConfigUpdate.create().set("limit", "1"))),
                new Row(
                        AtomicValue.class,
                        (ana, ben) ->
                                ana.atomicValue(NAME, ValueCodec.text(), "").updateAndGet(text -> text + "a")),
                new Row(
                        DistributedAtomicLong.class,
                        (ana, ben) -> ana.atomicLong(NAME).addAndGet(1)),
                new Row(IdGenerator.class, (ana, ben) -> ana.idGenerator(NAME).next()));
    }

    private static Row contended(Class<?> recipe, Function<Quorate, Acquirable<?>> lock) {
        return new Row(recipe, (ana, ben) -> contend(lock.apply(ana), lock.apply(ben)));
    }

    private static void contend(Acquirable<?> first, Acquirable<?> second) throws Exception {
        LockLease held = first.acquire();
        CompletableFuture<? extends LockLease> next = second.acquireAsync();
        assertThat(second.tryAcquire(Duration.ofMillis(20))).isEmpty();
        held.close();
        next.get().close();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void recipeWithoutCloseIsNoLeak(Row row, Quorate ana, Quorate ben) throws Exception {
        row.use().by(ana, ben);
    }

    @Test
    @Gate
    void eachRecipeWithoutCloseHasARow() {
        // Quorate creates the stable recipes, and an incubating one declares its root.
        List<String> stable = Stream.of(Quorate.class.getMethods())
                .map(Method::getReturnType)
                .filter(type -> type != RecipeContext.class && type != Acquirable.class && type != JobControl.class)
                .map(Class::getName)
                .toList();
        List<String> withoutClose = new ClassFileImporter()
                .importUrls(RecipeModules.all()).stream()
                        .filter(JavaClass::isInterface)
                        .filter(type -> stable.contains(type.getName())
                                || type.tryGetField("ROOT").isPresent())
                        .filter(type -> !type.isAssignableTo(AutoCloseable.class))
                        .map(JavaClass::getSimpleName)
                        .toList();

        assertThat(rows().map(Row::toString)).hasSameElementsAs(withoutClose);
    }
}
