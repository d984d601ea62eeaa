package io.quorate.samples.group;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.samples.support.BackendArgument;
import java.time.Duration;

/** The smallest program that joins a group and shows who else is in it. */
public final class FirstGroup {

    private FirstGroup() {}

    /**
     * Joins a group and shows its members.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        run(BackendArgument.uri(args));
    }

    private static void run(String uri) throws InterruptedException {
        try (Quorate quorate = Quorate.open(uri);
                Watcher<GroupSnapshot> workers = quorate.watchGroup("workers");
                Membership me = quorate.joinGroup("workers", Bytes.utf8("10.0.0.7:8080"))) {
            GroupSnapshot now = workers.await(group -> group.size() >= 1, Duration.ofSeconds(10));
            for (GroupMember member : now.members()) {
                System.out.println("Works at " + member.data().utf8());
            }
            me.update(Bytes.utf8("10.0.0.7:8080 busy"));
        }
    }
}
