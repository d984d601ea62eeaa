package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Acquirable;
import io.quorate.queue.TaskQueue;
import io.quorate.support.Gate;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Stalls the link at each request of each blocking or asynchronous method of {@link HandleTable}, until its caller
 * gives up. Afterwards the call sends no commit, leaves no ticket, and has not denied a change that happened.
 */
@Gate
final class AbandonedCallsTest {

    private static final Duration WHILE = Duration.ofSeconds(2);
    private static final Duration MAX_WAIT = Duration.ofMillis(500);

    /** For a pattern of calls, the pattern of the operations that do not count as their change. */
    private static final Map<String, String> EXEMPT = Map.of(
            // These calls remove empty parents after their change, which succeeds only while they are empty.
            "ConfigPublisher.(delete|forceDelete)", "Delete /config(-revisions)?/orders",
            "TaskQueue.delete", "Delete /tasks/orders[/a-z]*",
            "CircuitBreaker.clearOverride(ByName)?", "Delete /breakers/shared/[a-z]+",
            // The marker has no effect without a canary, and its removal withdraws the canary.
            "ConfigPublisher.rollOut", ".* /config/orders/.(rollout|counts)-.*",
            // The client reserves a block for all of its callers, and keeps it for the next one.
            "IdGenerator.next", ".* /(ids|id-floors)/.*",
            // The client returns a task that no caller receives, and does not count that delivery.
            "TaskQueue.(take|poll)", ".* /tasks/orders/tasks/.*",
            // A downgrade that fails releases the ticket that it changes.
            "WriteLease.downgrade", "Update /read-write-locks/orders/w-.*");

    private enum Exit {
        TIMEOUT,
        INTERRUPT,
        CANCEL,
        /** Completes the future as {@link CompletableFuture#orTimeout} does, but in virtual time. */
        OR_TIMEOUT
    }

    private final Set<String> breaches = new TreeSet<>();

    @Test
    void callSendsNoCommitAfterItsCallerHasLeft() {
        int cases = 0;
        for (Handle<?> row : HandleTable.rows().toList()) {
            for (Method method : row.methods()) {
                cases += abandonEverywhere(row, method);
            }
        }

        assertThat(breaches).isEmpty();
        assertThat(cases).isGreaterThan(700);
    }

    private static List<Exit> exitsOf(Method method) {
        List<Exit> exits = new ArrayList<>();
        if (blocksOnTheModel(method)) {
            exits.addAll(List.of(Exit.TIMEOUT, Exit.INTERRUPT));
        }
        // A close must continue without its caller.
        if (method.getReturnType() == CompletableFuture.class
                && !method.getName().matches("(close|release|stop)Async")) {
            exits.addAll(List.of(Exit.CANCEL, Exit.OR_TIMEOUT));
        }
        return exits;
    }

    /** Leaves out the opening of a URI. */
    private static boolean blocksOnTheModel(Method method) {
        if (method.getDeclaringClass() == Admin.class) {
            // These futures end with the operation timeout.
            return method.getReturnType() == CompletableFuture.class;
        }
        return List.of(method.getExceptionTypes()).equals(List.of(InterruptedException.class))
                && !method.getName().equals("open");
    }

    private int abandonEverywhere(Handle<?> row, Method method) {
        int cases = 0;
        for (Exit exit : exitsOf(method)) {
            for (StalledLink.Holds holds : StalledLink.Holds.values()) {
                for (int passing = 0; abandon(row, method, exit, new StalledLink(holds, passing)); passing++) {
                    cases++;
                }
            }
        }
        return cases;
    }

    /** Returns whether the call has come as far as the stall. */
    private boolean abandon(Handle<?> row, Method method, Exit exit, StalledLink link) {
        try (SampleModel model = new SampleModel(link)) {
            Object handle = row.create.apply(model.setup());
            Object[] arguments = model.arguments(method, handle);
            prepare(model.setup(), handle, method, arguments);
            model.time().advance(WHILE);
            List<Key> tickets = model.tickets();
            link.arm();
            Throwable failure = call(model, exit, () -> {
                if (SampleModel.invoke(method, handle, arguments) instanceof CompletableFuture<?> future) {
                    giveUp(model, exit, future);
                    model.time().await(future);
                }
            });
            int sent = model.writes().size();
            boolean hasStalled = link.resume();
            model.time().advance(WHILE);

            if (hasStalled && failure != null) {
                String what = row + "." + method.getName().replaceAll("Async$", "");
                if (!model.time().runUntil(() -> tickets.containsAll(model.tickets()), Duration.ofMinutes(1))) {
                    breaches.add(what + " leaves a ticket after " + exit);
                }
                List<Object> writes = model.writes();
                if (hasChange(what, writes.subList(sent, writes.size()))) {
                    breaches.add(what + " commits after " + exit + ": " + writes.subList(sent, writes.size()));
                }
                if (failure instanceof QuorateException known
                        && known.outcome() == QuorateException.Outcome.DID_NOT_HAPPEN
                        && hasChange(what, link.applied())) {
                    breaches.add(what + " denies " + link.applied());
                }
            }
            return hasStalled;
        }
    }

    private static void giveUp(SampleModel model, Exit exit, CompletableFuture<?> future) {
        if (exit == Exit.CANCEL) {
            model.time().after(MAX_WAIT, () -> future.cancel(true));
        } else if (exit == Exit.OR_TIMEOUT) {
            model.time().after(MAX_WAIT, () -> future.completeExceptionally(new TimeoutException()));
        }
    }

    private static boolean hasChange(String call, List<Object> writes) {
        return writes.stream()
                .filter(Commit.class::isInstance)
                .flatMap(commit -> ((Commit) commit).ops().stream())
                .map(op -> op.getClass().getSimpleName() + " " + op.key())
                .anyMatch(op -> EXEMPT.entrySet().stream()
                        .noneMatch(exempt -> call.matches(exempt.getKey()) && op.matches(exempt.getValue())));
    }

    private static @Nullable Throwable call(SampleModel model, Exit exit, ThrowingCallable call) {
        // The late interrupt ends the calls that have no timeout.
        Duration delay = exit == Exit.INTERRUPT ? MAX_WAIT : Duration.ofMinutes(5);
        Subscription interrupt = model.time().after(delay, Thread.currentThread()::interrupt);
        try {
            return catchThrowable(call);
        } finally {
            interrupt.close();
            Thread.interrupted();
        }
    }

    /** Gives a call something to change. */
    private static void prepare(Handle.Setup setup, Object handle, Method method, Object[] arguments) {
        if (handle instanceof TaskQueue queue) {
            setup.await(queue.putAsync(Bytes.EMPTY));
            if (arguments.length > 0 && arguments[0] instanceof TaskQueue.Task) {
                arguments[0] = setup.await(queue.viewAsync()).waiting().get(0);
            }
        } else if (handle instanceof Admin && method.getName().equals("delete")) {
            setup.await(setup.client().atomicLong("sample").addAndGetAsync(1));
            arguments[0] = Admin.Kind.ATOMIC_LONG;
        } else if (handle instanceof DistributedCountDownLatch latch) {
            setup.await(latch.countDownAsync("first"));
        } else if (handle instanceof ConfigPublisher publisher) {
            setup.await(publisher.publishAsync(ConfigUpdate.create().set("limit", "2")));
            setup.await(publisher.publishAsync(ConfigUpdate.create().set("limit", "3")));
        } else if (handle instanceof ScheduledJob job && method.getName().startsWith("resume")) {
            setup.await(job.pauseAsync("a test"));
        } else if (handle instanceof CircuitBreaker breaker) {
            if (arguments.length > 0 && arguments[0] instanceof CircuitBreaker.ManualOverride) {
                // The end of a short override would be a commit of its own.
                arguments[0] = CircuitBreaker.ManualOverride.forcedOpen("a test", Duration.ofDays(1));
            }
            setup.await(breaker.overrideAsync(CircuitBreaker.ManualOverride.disabled("a test", Duration.ofDays(1))));
        } else if (handle instanceof Acquirable<?> lock && method.getName().startsWith("requestRevocation")) {
            setup.await(lock.acquireAsync());
        }
    }
}
