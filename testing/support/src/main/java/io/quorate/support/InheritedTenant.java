package io.quorate.support;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * An inheritable value of the calling thread, which records each thread that inherits it, also in a library. Close it
 * on the thread that has set it.
 */
public final class InheritedTenant implements AutoCloseable {

    private final List<String> heirs = new CopyOnWriteArrayList<>();

    @SuppressWarnings("ThreadLocalUsage") // Each test has its own value.
    private final InheritableThreadLocal<@Nullable String> tenant = new InheritableThreadLocal<>() {
        @Override
        protected @Nullable String childValue(@Nullable String ofParent) {
            heirs.add(StackWalker.getInstance()
                    .walk(frames -> frames.map(Object::toString)
                            .filter(frame -> !frame.contains("java.lang.Thread"))
                            .skip(1)
                            .limit(8)
                            .toList())
                    .toString());
            return ofParent;
        }
    };

    private InheritedTenant() {}

    /** Sets a tenant on the calling thread. */
    public static InheritedTenant set() {
        InheritedTenant created = new InheritedTenant();
        created.tenant.set("acme");
        return created;
    }

    /** Returns whether the calling thread has the tenant. */
    public boolean isSet() {
        return tenant.get() != null;
    }

    /** Returns the calls that have created a thread with the tenant. */
    public List<String> heirs() {
        return List.copyOf(heirs);
    }

    @Override
    public void close() {
        tenant.remove();
    }
}
