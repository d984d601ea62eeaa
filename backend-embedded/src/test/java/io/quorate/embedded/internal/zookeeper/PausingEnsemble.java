package io.quorate.embedded.internal.zookeeper;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Shows the port pauses of the process, such as those of the garbage collector. No real time passes in them. */
public final class PausingEnsemble {

    private static final Duration PAUSE = Duration.ofMillis(150);

    private PausingEnsemble() {}

    /** Returns a view of an ensemble whose clock jumps ahead before each reading for which {@code pauses} is true. */
    public static ServedEnsemble of(ServedEnsemble ensemble, BooleanSupplier pauses) {
        AtomicLong pausedNanos = new AtomicLong();
        return (ServedEnsemble) Proxy.newProxyInstance(
                ServedEnsemble.class.getClassLoader(),
                new Class<?>[] {ServedEnsemble.class},
                (_, method, arguments) -> method.getName().equals("nanos")
                        ? ensemble.nanos() + pausedNanos.addAndGet(pauses.getAsBoolean() ? PAUSE.toNanos() : 0)
                        : method.invoke(ensemble, arguments));
    }
}
