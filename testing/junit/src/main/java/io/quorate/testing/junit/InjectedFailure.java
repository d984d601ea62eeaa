package io.quorate.testing.junit;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;

/** The exception with which a sweep lets a marked call fail, or the cause of that exception. */
final class InjectedFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private InjectedFailure(String message) {
        super(message);
    }

    /** Returns an exception that the method declares, because its callers handle those, or else an unchecked one. */
    static Throwable of(Method method) {
        InjectedFailure failure = new InjectedFailure("the sweep lets this call of " + method.getName() + " fail");
        for (Class<?> declared : method.getExceptionTypes()) {
            if (declared != InterruptedException.class && !declared.isInstance(failure)) {
                try {
                    return create(declared.asSubclass(Throwable.class), failure);
                } catch (ReflectiveOperationException | IllegalStateException e) {
                    // The type has no standard constructor, or sets its own cause.
                    failure.addSuppressed(e);
                }
            }
        }
        return failure;
    }

    private static Throwable create(Class<? extends Throwable> type, InjectedFailure cause)
            throws ReflectiveOperationException {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (Arrays.equals(constructor.getParameterTypes(), new Class<?>[] {String.class})
                    && constructor.trySetAccessible()) {
                return type.cast(constructor.newInstance(cause.getMessage())).initCause(cause);
            }
        }
        Constructor<? extends Throwable> withoutMessage = type.getDeclaredConstructor();
        withoutMessage.trySetAccessible();
        return withoutMessage.newInstance().initCause(cause);
    }
}
