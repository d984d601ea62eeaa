package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data of other programs and of newer versions below a breaker: instances decide alone, or leave it out of their
 * counts.
 */
final class ForeignBreakerDataTest {

    private static final Key ROOT = Key.of("/breakers/payments");
    private static final Key STATE = ROOT.child("state");

    private final ModelFixture model = new ModelFixture(1, Duration.ofMillis(3));
    private final Quorate client = model.await(Quorate.builder()
            .sessionTimeout(model.sessionTimeout())
            .callbackExecutor(model.time().newEventLoop("callbacks"))
            .openAsync(model.backend()));
    private final Session session = model.await(client.context().session());
    private final CircuitBreaker breaker = client.circuitBreaker("payments");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hello",
                "quorate breaker 2\nstate=CLOSED\nepoch=1\noverrides=0",
                "quorate breaker 1",
                "quorate breaker 1\nstate=MELTED\nepoch=1\noverrides=0",
                "quorate breaker 1\nstate=OPEN\nepoch=1\nround=4294967290\noverrides=0",
                "quorate breaker 1\nstate=OPEN\nepoch=1\nround=99999999999999999999\noverrides=0",
                "quorate breaker 1\nstate=CLOSED\nepoch=9223372036854775807\noverrides=0",
                "quorate breaker 1\nstate=CLOSED\nepoch=1\noverrides=-1",
                "quorate breaker 1\nstate=CLOSED\nepoch=1\noverrides=1\noverride=HALF\n"
                        + "atMillis=0\nreason=x\ntimeToLiveMillis=5",
                "quorate breaker 1\nstate=CLOSED\nepoch=1\noverrides=1\noverride=DISABLED\nreason=\n"
                        + "atMillis=0\ntimeToLiveMillis=5",
                "quorate breaker 1\nstate=CLOSED\nepoch=1\noverrides=1\noverride=DISABLED\nreason=x\n"
                        + "atMillis=0\ntimeToLiveMillis=9223372036854775807"
            })
    void instanceDecidesAloneUntilTheStateIsUnderstood(String state) {
        fail(20);
        model.eventually(() -> isOpenBy(CircuitBreaker.Authority.CLUSTER), "the state is open for all");
        model.await(
                session.commit(Commit.builder().update(STATE, Bytes.utf8(state)).build()));
        model.eventually(
                () -> breaker.view().authority() == CircuitBreaker.Authority.DETACHED, "the instance decides alone");

        assertThatThrownBy(() -> model.await(breaker.clearOverrideAsync()))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("nothing was changed");
        succeedUntilClosed();
        model.await(session.commit(Commit.builder().delete(STATE).build()));
        opensForAll();
        close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "windows/x",
                "windows/x/y",
                "permits/x",
                "permits/",
                "permits/0-0",
                "permits/2-x",
                "permits/2-99999999999999999999",
                "state/child",
                "foreign/x"
            })
    void foreignEntryDoesNotKeepABreakerFromItsWork(String place) {
        String counts = "calls=999999999999999999\nfailures=999999999999999999\nslow=0\nstreak=0\npauseSeconds=1";
        for (int i = 0; i < 12; i++) {
            model.await(session.commit(Commit.builder()
                    .create(ROOT.resolve(place + i), Bytes.utf8("quorate breaker window 1\nepoch=0\n" + counts))
                    .build()));
        }
        model.time().advance(Duration.ofSeconds(3));
        assertThat(breaker.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);

        opensForAll();
        succeedUntilClosed();
        assertThat(breaker.view().authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
        close();
    }

    private void opensForAll() {
        model.eventually(
                () -> {
                    fail(1);
                    return isOpenBy(CircuitBreaker.Authority.CLUSTER);
                },
                "the breaker opens for all");
    }

    private boolean isOpenBy(CircuitBreaker.Authority authority) {
        return breaker.view().state() == CircuitBreaker.State.OPEN
                && breaker.view().authority() == authority;
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            breaker.tryAcquirePermission().ifPresent(permission -> permission.onError(new IOException("down")));
        }
    }

    private void succeedUntilClosed() {
        model.eventually(
                () -> {
                    breaker.tryAcquirePermission().ifPresent(CircuitBreaker.Permission::onSuccess);
                    return breaker.view().state() == CircuitBreaker.State.CLOSED
                            && breaker.view().authority() != CircuitBreaker.Authority.INSTANCE;
                },
                "the breaker closes");
    }

    private void close() {
        model.await(client.closeAsync());
        assertThat(model.time().uncaught()).isEmpty();
        model.close();
    }
}
