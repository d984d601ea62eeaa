package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Clients that join a group, change their data and leave. Each has a watcher, and an operator may remove members.
 *
 * <p>Checks that each snapshot of a watcher has exactly the members at its revision, and revisions increase. After the
 * faults, the group has one entry with the latest data for each open membership, and all watchers and listeners see it.
 */
final class GroupWorkload implements Workload {

    private static final String NAME = "workers";
    private static final Key QUEUE = Key.of("/groups").child(NAME);

    private final SimulatedEngine engine;
    private final List<Instance> instances = new ArrayList<>();
    private final QueueTruth truth;
    private final boolean hasOperator;
    private int updates;

    GroupWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.truth = new QueueTruth(engine, QUEUE, (ticket, ahead) -> true);
        this.hasOperator = engine.random().chance(0.25);
    }

    /** A membership with its expected data. */
    private static final class OpenMembership {
        private final Membership membership;
        private String data;

        OpenMembership(Membership membership, String data) {
            this.membership = membership;
            this.data = data;
        }
    }

    /** One client with its watcher and memberships. */
    private final class Instance {
        private final RecipeClient client;
        private final Watcher<GroupSnapshot> watcher;
        private final List<OpenMembership> members = new ArrayList<>();

        /** The members that the listener knows from the differences alone. */
        private final Set<Long> listed = new HashSet<>();

        private long lastSeen;

        Instance(RecipeClient client) {
            this.client = client;
            this.watcher = client.quorate().watchGroup(NAME);
            watcher.onChange(change -> {
                seen(change.after());
                change.after().leftSince(change.before()).forEach(member -> listed.remove(member.joined()));
                change.after().joinedSince(change.before()).forEach(member -> listed.add(member.joined()));
                if (client.userCode() == RecipeClient.UserCode.FAILS) {
                    throw new IllegalStateException("the user's listener fails");
                }
            });
        }

        private void seen(GroupSnapshot snapshot) {
            client.trace(() -> "sees " + snapshot);
            if (snapshot.size() > 0) {
                if (snapshot.revision() <= lastSeen) {
                    engine.violated("RevisionsRise", client.name() + " sees " + snapshot + " after " + lastSeen);
                }
                lastSeen = snapshot.revision();
            }
            if (!described(snapshot).equals(committed(snapshot.revision()))) {
                engine.violated(
                        "SeenIsCommitted",
                        client.name() + " sees " + snapshot + ", and committed is " + committed(snapshot.revision()));
            }
        }

        boolean knowsAllMembers() {
            return listed.equals(watcher.current().members().stream()
                    .map(GroupMember::joined)
                    .collect(Collectors.toSet()));
        }

        void actLater() {
            client.later(400, this::act);
        }

        private void act() {
            if (engine.areFaultsOver() || client.isClosing()) {
                return;
            }
            String data = "data " + ++updates + " of release " + client.release();
            if (members.isEmpty() || (members.size() < 3 && client.random().chance(0.3))) {
                client.trace(() -> "joins with " + data);
                members.add(new OpenMembership(client.quorate().joinGroup(NAME, Bytes.utf8(data)), data));
            } else {
                int which = client.random().below(members.size());
                if (client.random().chance(0.4)) {
                    client.trace(() -> "leaves");
                    members.remove(which).membership.close();
                } else {
                    client.trace(() -> "changes its data to " + data);
                    members.get(which).membership.update(Bytes.utf8(data));
                    members.get(which).data = data;
                }
            }
            actLater();
        }
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        client.soon(instance::act);
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver() && !client.isClosing(), () -> truth.removeSome(client));
        }
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
    }

    @Override
    public boolean hasProgressed() {
        check();
        List<String> expected = new ArrayList<>();
        for (Instance instance : instances) {
            instance.members.forEach(member -> expected.add(instance.client.instanceName() + "\n" + member.data));
        }
        List<String> committed = committed(engine.committedIndex());
        List<String> data = new ArrayList<>();
        committed.forEach(member -> data.add(member.substring(member.indexOf(' ') + 1)));
        return data.stream().sorted().toList().equals(expected.stream().sorted().toList())
                && instances.stream()
                        .allMatch(instance -> instance.watcher.isConnected()
                                && described(instance.watcher.current()).equals(committed)
                                && instance.knowsAllMembers());
    }

    @Override
    public String describe() {
        return "group: committed is " + committed(engine.committedIndex()) + ", seen "
                + instances.stream()
                        .map(instance -> instance.client.name() + " " + instance.lastSeen + " with "
                                + instance.members.stream()
                                        .map(member -> member.membership.state() + " " + member.data)
                                        .toList())
                        .toList();
    }

    /** Returns the members of a snapshot in the format of {@link #committed}. */
    private static List<String> described(GroupSnapshot snapshot) {
        return snapshot.members().stream()
                .map(member -> member.joined() + " " + member.owner() + "\n"
                        + member.data().utf8())
                .toList();
    }

    /** Returns the revision and value of each entry at an index, in the order of joining. */
    private List<String> committed(long index) {
        return engine.committedBelow(QUEUE, index).values().stream()
                .filter(entry -> entry.key().isChildOf(QUEUE))
                .sorted(Comparator.comparingLong(Entry::createRevision))
                .map(entry -> entry.createRevision() + " "
                        + entry.optionalValue().map(Bytes::utf8).orElse(""))
                .toList();
    }
}
