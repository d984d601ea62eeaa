package io.quorate.samples.group;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import java.time.Duration;

/** Joins a group and lists its members. */
public final class FirstGroup {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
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
