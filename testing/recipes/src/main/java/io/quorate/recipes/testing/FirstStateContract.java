package io.quorate.recipes.testing;

import static io.quorate.recipes.testing.HandleTable.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.Membership;
import io.quorate.recipes.testing.FirstStateTable.Row;
import io.quorate.recipes.testing.Handle.Setup;
import io.quorate.recipes.testing.SampleCalls.Limits;
import io.quorate.spi.Backend;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The first state of each watcher includes each write that was confirmed before the watcher was created.
 *
 * <p>{@link FirstStateTable} has a row for each public method that starts a watcher. The rows run behind a
 * {@link LaggingFollower}, so that they do not depend on chance. The other tests use the followers of the service.
 */
public abstract class FirstStateContract extends RecipeContract {

    /** Each reader has its own connection, so that some of them use a follower. */
    private static final int READERS = 3;

    private static final int ROUNDS = 4;

    static Stream<Row<?>> rows() {
        return FirstStateTable.rows();
    }

    @Test
    final void everyWatcherHasARow() {
        Stream<String> methods = new ClassFileImporter()
                .importUrls(RecipeModules.all()).stream()
                        .filter(type -> !type.getPackageName().matches(".*\\.(internal|spi|jackson)\\b.*"))
                        .<Class<?>>map(type -> type.reflect())
                        .filter(CallbackMethods::isForUsers)
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(method -> Modifier.isPublic(method.getModifiers()))
                        .filter(method -> Watcher.class.isAssignableFrom(method.getReturnType()))
                        .map(method -> method.getDeclaringClass()
                                        .getName()
                                        .replaceAll(".*\\.", "")
                                        .replace('$', '.') + "." + method.getName());

        assertThat(methods)
                .as("methods that start a watcher: add a row to FirstStateTable")
                .containsExactlyInAnyOrderElementsOf(rows().map(Row::method).toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    final <T> void firstStateIncludesAConfirmedWrite(Row<T> row) throws InterruptedException {
        Setup setup = behindAFollower();
        row.write().accept(setup);

        assertThat(firstState(row.start().on(setup.client()))).matches(row.includesWrite(), "includes the write");
    }

    @Test
    final void firstBreakerObeysAConfirmedOverride() {
        Setup setup = behindAFollower();
        FirstStateTable.override(setup);

        assertThat(setup.client().circuitBreaker(NAME).tryAcquirePermission()).isEmpty();
    }

    @Test
    final void publishAfterWatchConfigIsChecked() throws InterruptedException {
        Quorate instance = open(withSlowTickets(), options("instance"));
        Quorate operator = open("operator");
        ConfigUpdate invalid = ConfigUpdate.create().set("limit", "no number");

        try (ConfigWatcher<Limits> watcher = instance.watchConfig(NAME, Limits.class)) {
            assertThatThrownBy(() -> await(operator.configPublisher(NAME).publishAsync(invalid)))
                    .hasMessageContaining("limit");
            assertThat(watcher.rejection()).isEmpty();
        }
    }

    /** Returns a backend on which a ticket takes many round trips, as it may if its queue does not exist yet. */
    private Backend withSlowTickets() {
        return AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (!method.equals("enqueueAll") || !(target instanceof Session session)) {
                return call.get();
            }
            CompletableFuture<?> delay = CompletableFuture.completedFuture(true);
            for (int i = 0; i < 20; i++) {
                delay = delay.thenCompose(done -> session.get(Key.of(NAME), Read.LATEST));
            }
            return delay.thenCompose(done -> (CompletableFuture<?>) call.get());
        });
    }

    @Test
    final void newWatcherSeesWhetherAMemberHasLeft() {
        Quorate writer = open("writer");
        for (Quorate reader : readers()) {
            for (int round = 0; round < ROUNDS; round++) {
                Membership member = writer.joinGroup(NAME, Bytes.EMPTY);
                eventually(() -> member.joined().isPresent(), "the member has joined");
                assertThat(firstState(reader.watchGroup(NAME)).members()).hasSize(1);

                await(member.closeAsync());
                assertThat(firstState(reader.watchGroup(NAME)).members()).isEmpty();
            }
        }
    }

    @Test
    final void newBalancerSeesWhetherAnInstanceHasLeft() {
        Quorate writer = open("writer");
        for (Quorate reader : readers()) {
            for (int round = 0; round < ROUNDS; round++) {
                ServiceRegistration instance = HandleTable.registration().start(writer);
                eventually(() -> instance.registered().isPresent(), "the instance is registered");
                assertThat(firstState(ServiceBalancer.builder(NAME).start(reader))
                                .instances())
                        .hasSize(1);

                await(instance.closeAsync());
                assertThat(firstState(ServiceBalancer.builder(NAME).start(reader))
                                .instances())
                        .isEmpty();
            }
        }
    }

    private List<Quorate> readers() {
        return Stream.generate(() -> open(fixture().newBackend(), options("reader")))
                .limit(READERS)
                .toList();
    }

    private Setup behindAFollower() {
        LaggingFollower follower = new LaggingFollower();
        Quorate reader = open(follower.of(fixture().backend()), options("reader"));
        Quorate writer = open("writer");
        follower.fallBehind();
        return new Setup(fixture(), reader, () -> writer);
    }

    private <T> T firstState(Watcher<T> watcher) {
        try (watcher) {
            return await(watcher.awaitAsync(state -> true));
        }
    }
}
