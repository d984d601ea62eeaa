package io.quorate.spring.internal.monitoring;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Notices that a context has begun to close, before its health goes down. A rollout would otherwise take the shutdown
 * for the effect of its change.
 *
 * <p>A web application refuses traffic first, and counts as closed only when all listeners of that event have returned.
 * The application may publish the same event when it is unwell, so only the calling method tells the two apart.
 */
final class ShutdownListener implements ApplicationListener<AvailabilityChangeEvent<?>>, Ordered {

    private final ConfigurableApplicationContext context;
    private volatile boolean isClosing;

    ShutdownListener(ConfigurableApplicationContext context) {
        this.context = context;
    }

    boolean hasBegun() {
        return isClosing || context.isClosed();
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (context.equals(event.getSource())
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("doClose")))) {
            isClosing = true;
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
