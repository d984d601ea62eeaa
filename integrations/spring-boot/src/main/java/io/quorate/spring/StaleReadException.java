package io.quorate.spring;

import static io.quorate.internal.Printable.printable;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/** Refuses a call that would see data from before its lock. */
final class StaleReadException extends ConcurrencyFailureException {

    private static final long serialVersionUID = 1L;

    StaleReadException(@Nullable Method method, String reason) {
        super(printable(nameOf(method) + " cannot read current data: " + reason));
    }

    private static String nameOf(@Nullable Method method) {
        return method == null
                ? "the holder of the lock"
                : "the @Locked method " + method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
