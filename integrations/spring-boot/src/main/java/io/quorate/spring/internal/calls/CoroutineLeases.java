package io.quorate.spring.internal.calls;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leases of an annotated Kotlin {@code suspend} function follow its coroutine from thread to thread. It is an
 * element of the coroutine's context, which Kotlin calls whenever the coroutine resumes or suspends.
 *
 * <p>It also keeps the lease until each of the function's coroutines has ended, because a cancelled coroutine continues
 * until it suspends, and then runs its {@code finally} blocks. Loaded only for a suspending function.
 */
final class CoroutineLeases extends AbstractCoroutineContextElement implements ThreadContextElement<Runnable> {

    private static final CoroutineContext.Key<CoroutineLeases> KEY = new CoroutineContext.Key<>() {};

    private final AsyncWork work;
    private final List<AsyncWork> around;
    private final ThreadLeases current;
    private final Set<Job> running = ConcurrentHashMap.newKeySet();

    private CoroutineLeases(AsyncWork work, List<AsyncWork> around, ThreadLeases current) {
        super(KEY);
        this.work = work;
        this.around = around;
        this.current = current;
    }

    /** Replaces the continuation among the arguments. Spring takes only its context, and begins a new coroutine. */
    static void addTo(@Nullable Object[] arguments, AsyncWork work, List<AsyncWork> around, ThreadLeases current) {
        int last = arguments.length - 1;
        CoroutineContext leases = new CoroutineLeases(work, around, current);
        arguments[last] = new ContextOnly(
                arguments[last] instanceof Continuation<?> caller
                        ? caller.getContext().plus(leases)
                        : leases);
    }

    @Override
    public Runnable updateThreadContext(CoroutineContext context) {
        Job job = context.get(Job.Key);
        // A job that is no coroutine, such as NonCancellable, may never complete.
        if (job instanceof Continuation<?> && !work.isDone() && running.add(job) && work.beginPart()) {
            job.invokeOnCompletion(failure -> {
                running.remove(job);
                work.endPart();
                return Unit.INSTANCE;
            });
        }
        return current.enter(around);
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Runnable leave) {
        leave.run();
    }

    private record ContextOnly(CoroutineContext context) implements Continuation<Object> {

        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object result) {
            throw new IllegalStateException(
                    "an advice has resumed a suspending function instead of returning its Mono");
        }
    }
}
