package io.quorate.discovery;

import io.quorate.Key;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.kit.BackendText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Computes the {@link ServiceSnapshot} of a service from the batches of a watch. Each instance is a member of the
 * service's group, with its address as the member's data. Members whose data cannot be read are logged and left out.
 */
final class ServiceProjection implements Projection<ServiceSnapshot> {

    private static final Logger log = BackendText.logger(ServiceProjection.class);

    private final Key group;
    private final Projection<GroupSnapshot> members;
    private final CloseMarker marker;

    /** The instances by member, so that each entry is read, and reported, once. */
    private final Map<GroupMember, Optional<Instance>> read = new HashMap<>();

    private @Nullable GroupSnapshot latestMembers;
    private ServiceSnapshot latest = empty();

    /** Creates a projection that also keeps the marker up to date. */
    ServiceProjection(Key group, CloseMarker marker) {
        this.marker = marker;
        this.group = group;
        this.members = Membership.projection(group);
    }

    @Override
    public ServiceSnapshot empty() {
        return new ServiceSnapshot(0, ServiceSnapshot.Origin.BACKEND, List.of(), 0);
    }

    @Override
    public ServiceSnapshot apply(WatchBatch batch) {
        marker.apply(batch);
        GroupSnapshot now = members.apply(batch);
        if (!now.equals(latestMembers)) {
            latestMembers = now;
            read.keySet().retainAll(new HashSet<>(now.members()));
            List<Instance> instances = now.members().stream()
                    .flatMap(member -> read.computeIfAbsent(member, this::read).stream())
                    .toList();
            latest = new ServiceSnapshot(
                    now.revision(), ServiceSnapshot.Origin.BACKEND, instances, now.size() - instances.size());
        }
        return latest;
    }

    private Optional<Instance> read(GroupMember member) {
        try {
            return Optional.of(ServiceNote.read(member.data(), member.joined()));
        } catch (IllegalArgumentException e) {
            log.warn(
                    "Skipped an entry of '{}' in {}, which is not a service instance: {}",
                    member.owner(),
                    group,
                    e.getMessage());
            return Optional.empty();
        }
    }
}
