package io.quorate.embedded.internal.tree;

import static io.quorate.embedded.internal.tree.Fixture.commit;
import static io.quorate.embedded.internal.tree.Fixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Txn;
import org.junit.jupiter.api.Test;

/** The prefetcher sees requests before the leader has judged them, so it must accept all of them. */
class PrefetcherTest {

    @Test
    void anyWritesLeaveTheStateUnchanged() {
        Fixture member = new Fixture();
        long session = member.open();
        member.run(member.write(session, commit().create(key("/none"), null).create(key("/empty"), Bytes.EMPTY)));
        long digest = member.state.digest();
        Commit.Builder many = commit().delete(key("/none")).delete(key("/empty"));
        for (int i = 0; i < 20; i++) {
            many.create(key("/missing/" + i), null);
        }

        Prefetcher prefetcher = new Prefetcher();
        for (long unknown = session; unknown < 3 * Prefetcher.GROUP; unknown++) {
            prefetcher.add(member.write(unknown, many));
        }
        prefetcher.load(member.state);
        Txn txn = (Txn) member.judge(new Request.Write(session, 2, 1, many.build()));
        for (int i = 0; i < 3 * Prefetcher.GROUP; i++) {
            prefetcher.add(txn);
        }
        prefetcher.load(member.state);

        assertThat(member.state.digest()).isEqualTo(digest);
        member.state.checkInvariants();
    }
}
