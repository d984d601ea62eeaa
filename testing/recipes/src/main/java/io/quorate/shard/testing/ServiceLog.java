package io.quorate.shard.testing;

import io.quorate.lease.AsyncLeaseTask;
import io.quorate.shard.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The tasks of all instances of a service, and what they may not do: serve a shard while another instance still owns
 * it, and get a token that is not greater than those before. Safe for use by many threads.
 */
public final class ServiceLog {

    private final List<Service> all = new CopyOnWriteArrayList<>();
    private final List<Violation> violations = new CopyOnWriteArrayList<>();
    private final Map<Integer, Service> latest = new HashMap<>();
    private volatile boolean allObey;
    private volatile boolean isOperated;
    private volatile String endedAtOnce = "";

    private record Violation(Service service, String relation, Service before) {}

    /** One run of the task of one shard. */
    public static final class Service {

        private final String instance;
        private final Shard shard;
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private volatile boolean stopped;

        private Service(String instance, Shard shard) {
            this.instance = instance;
            this.shard = shard;
        }

        /** Returns the owner name of the instance. */
        public String instance() {
            return instance;
        }

        /** Returns the shard. */
        public Shard shard() {
            return shard;
        }

        /** Returns whether the task was asked to stop. */
        public boolean isStopped() {
            return stopped;
        }

        /** Returns whether the task has ended. */
        public boolean hasEnded() {
            return end.isDone();
        }

        /** Ends the task. */
        public void end() {
            end.complete(null);
        }

        /** Ends the task with a failure. */
        public void fail(Throwable cause) {
            end.completeExceptionally(cause);
        }

        @Override
        public String toString() {
            return instance + " serves shard " + shard.index() + " under token " + shard.token();
        }
    }

    /**
     * Returns the task of an instance.
     *
     * @param obeys whether it ends as soon as it is asked to stop, or only when the test ends it
     */
    public AsyncLeaseTask<Shard> task(String instance, boolean obeys) {
        return shard -> {
            Service service = new Service(instance, shard);
            begin(service);
            shard.onStop(() -> {
                service.stopped = true;
                if (obeys || allObey) {
                    service.end();
                }
            });
            return service.end;
        };
    }

    /** Ends all tasks that were asked to stop, and from now on each one that is. */
    public void obey() {
        allObey = true;
        all.stream().filter(Service::isStopped).forEach(Service::end);
    }

    /** Called before an operator deletes entries of owners: they believe in their ownership until they hear of that. */
    public void operatorDeletes() {
        isOperated = true;
    }

    /**
     * Called before a test ends the session of an instance without waiting for its timeout. The instance then still
     * believes in the shards that it has just got, and may begin to serve them after their next owner.
     */
    public void endsAtOnce(String instance) {
        endedAtOnce = instance;
    }

    @SuppressWarnings("ReferenceEquality")
    private void begin(Service service) {
        int index = service.shard.index();
        synchronized (latest) {
            Service before = latest.put(index, service);
            if (before != null && !before.hasEnded() && before.shard.isHeld() && !isOperated) {
                violations.add(new Violation(service, " although ", before));
            }
            if (before != null && before.shard != service.shard && before.shard.token() >= service.shard.token()) {
                violations.add(new Violation(service, " after ", before));
            }
        }
        all.add(service);
    }

    /**
     * Returns whether a service belongs to the session that was ended at once. The next session of the instance still
     * holds its shards.
     */
    private boolean hasEndedAtOnce(Service service) {
        return service.instance.equals(endedAtOnce) && !service.shard.isHeld();
    }

    /** Returns everything that was served, in the order in which it began. */
    public List<Service> all() {
        return all;
    }

    /** Returns what was served of a shard. */
    public List<Service> of(int shard) {
        return all.stream().filter(service -> service.shard.index() == shard).toList();
    }

    /** Returns the shards that an instance serves at this moment under a proof, in ascending order. */
    public List<Integer> servedBy(String instance) {
        List<Integer> served = new ArrayList<>();
        for (Service service : all) {
            if (service.instance.equals(instance) && !service.hasEnded() && service.shard.isHeld()) {
                served.add(service.shard.index());
            }
        }
        return served.stream().sorted().toList();
    }

    /** Returns what should not have happened. */
    public List<String> violations() {
        return violations.stream()
                .filter(each -> !hasEndedAtOnce(each.service) && !hasEndedAtOnce(each.before))
                .map(each -> each.service + each.relation + each.before)
                .toList();
    }
}
