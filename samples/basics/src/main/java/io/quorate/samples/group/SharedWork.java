package io.quorate.samples.group;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.samples.support.BackendArgument;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.util.stream.Collectors;

/** Two workers that come and go, and a monitor that sees who works. */
public final class SharedWork {

    private final Timeline timeline = new Timeline();

    private SharedWork() {}

    /**
     * Lets two workers join a group, and shuts one of them down.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = BackendArgument.create(args)) {
            new SharedWork().run(backend);
        }
    }

    private void run(Backend backend) throws InterruptedException {
        try (Quorate monitor = open(backend, "monitor");
                Watcher<GroupSnapshot> workers = monitor.watchGroup("workers")) {
            workers.onChange(change -> {
                change.after().joinedSince(change.before()).forEach(member -> report(member, "has joined"));
                change.after().leftSince(change.before()).forEach(member -> report(member, "has left"));
            });
            try (Quorate ana = open(backend, "ana")) {
                ana.joinGroup("workers", Bytes.utf8("10.0.0.7:8080"));
                awaitSize(workers, 1);
                try (Quorate ben = open(backend, "ben")) {
                    ben.joinGroup("workers", Bytes.utf8("10.0.0.8:8080"));
                    awaitSize(workers, 2);
                }
                awaitSize(workers, 1);
            }
            awaitSize(workers, 0);
        }
    }

    private static Quorate open(Backend backend, String name) throws InterruptedException {
        return Quorate.builder().ownerName(name).open(backend);
    }

    private void awaitSize(Watcher<GroupSnapshot> workers, int size) throws InterruptedException {
        GroupSnapshot now = workers.await(group -> group.size() == size, Duration.ofSeconds(30));
        String names = now.members().stream().map(GroupMember::owner).collect(Collectors.joining(" and "));
        timeline.tell("monitor", "sees %s", names.isEmpty() ? "no worker" : names);
    }

    private void report(GroupMember member, String what) {
        timeline.tell(member.owner(), "%s, at %s", what, member.data().utf8());
    }
}
