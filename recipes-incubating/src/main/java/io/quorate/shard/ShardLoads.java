package io.quorate.shard;

import io.quorate.SessionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many shards each instance has in all the sharded services in which this client takes part. The
 * {@link Planner} of one service uses the numbers to prefer instances that have few shards of other services. They are
 * only a hint, and may be out of date. Safe for use by many threads.
 */
final class ShardLoads {

    private final Map<String, List<Load>> services = new ConcurrentHashMap<>();

    private record Load(String name, @Nullable SessionId session, int shards) {}

    /** Records the latest plan of a service. */
    void put(String service, Plan plan, List<ShardMember> members) {
        Map<Long, @Nullable SessionId> sessions = new HashMap<>();
        members.forEach(member -> sessions.put(member.joined(), member.session()));
        services.put(
                service,
                plan.slots().stream()
                        .map(slot -> new Load(
                                slot.name(),
                                sessions.get(slot.member()),
                                slot.owned().size()))
                        .toList());
    }

    void remove(String service) {
        services.remove(service);
    }

    /**
     * Returns how many shards of other services each member of a service has. Instances may share a name, so the
     * session identifies them. The name counts only for shards of other sessions, such as one before a restart.
     */
    ToIntFunction<ShardMember> outside(String service, List<ShardMember> members) {
        Set<@Nullable SessionId> sessions = new HashSet<>();
        members.forEach(member -> sessions.add(member.session()));
        List<Load> loads = services.entrySet().stream()
                .filter(other -> !other.getKey().equals(service))
                .flatMap(other -> other.getValue().stream())
                .toList();
        return member -> loads.stream()
                .filter(load -> sessions.contains(load.session())
                        ? Objects.equals(load.session(), member.session())
                        : load.name().equals(member.name()))
                .mapToInt(Load::shards)
                .sum();
    }
}
