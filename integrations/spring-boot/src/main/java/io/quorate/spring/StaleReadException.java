package io.quorate.spring;

import static io.quorate.internal.Printable.printable;

import java.lang.reflect.Method;
import org.springframework.dao.ConcurrencyFailureException;

/** Refuses a call that would see data from before its lock. */
final class StaleReadException extends ConcurrencyFailureException {

    private static final long serialVersionUID = 1L;

    StaleReadException(Method method, String reason) {
        super(printable("the @Locked method " + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                + " cannot read current data: " + reason));
    }
}
