package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** States that differ have different digests. */
class DigestTest {

    @Test
    void everyFieldOfANodeIsCovered() {
        Map<String, Consumer<Znode>> fields = new LinkedHashMap<>();
        fields.put("kind", node -> node.kind = NodeKind.CONTAINER);
        fields.put("czxid", node -> node.czxid++);
        fields.put("mzxid", node -> node.mzxid++);
        fields.put("pzxid", node -> node.pzxid++);
        fields.put("ctime", node -> node.ctime++);
        fields.put("mtime", node -> node.mtime++);
        fields.put("owner", node -> node.owner++);
        fields.put("version", node -> node.version++);
        fields.put("aversion", node -> node.aversion++);
        fields.put("access", node -> node.access = AccessList.READ_ONLY);
        fields.put("no value", node -> node.setData(null));
        fields.put("longer value", node -> node.setData(new byte[1]));
        fields.put("cversion", node -> node.childrenForChange().cversion++);
        fields.put("sequence", node -> node.childrenForChange().sequence++);
        fields.put("children", node -> node.childrenForChange().count++);
        fields.forEach((field, change) -> {
            Znode node = node("a");
            long before = Digest.metadata(node);
            change.accept(node);
            assertThat(Digest.metadata(node)).as(field).isNotEqualTo(before);
        });
    }

    @Test
    void nameAndParentAreCovered() {
        Znode a = node("a");
        Znode below = new Znode(a, "a", NodeKind.PERSISTENT);
        Znode beside = node("b");
        assertThat(Digest.metadata(beside)).isNotEqualTo(Digest.metadata(a));
        assertThat(below.pathHash).isNotEqualTo(a.pathHash);
    }

    @Test
    void everyByteOfAValueOfAnyLengthIsCovered() {
        for (int length = 1; length < 40; length++) {
            for (int i = 0; i < length; i++) {
                Znode node = node("a");
                byte[] data = new byte[length];
                node.setData(data);
                long before = Digest.value(node);
                data[i] ^= 1;
                node.setData(data);
                assertThat(Digest.value(node)).isNotEqualTo(before);
            }
        }
    }

    @Test
    void equalValuesOfDifferentNodesHaveDifferentHashes() {
        Znode a = node("a");
        Znode b = node("b");
        a.setData(new byte[] {1, 2, 3});
        b.setData(new byte[] {1, 2, 3});
        assertThat(Digest.value(a)).isNotEqualTo(Digest.value(b));
    }

    @Test
    void everyFieldOfASessionIsCovered() {
        long before = Digest.session(session(1, 2, "o", 3, 0, 0, 7));
        assertThat(Digest.session(session(2, 2, "o", 3, 0, 0, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 3, "o", 3, 0, 0, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 2, "p", 3, 0, 0, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 2, "o", 4, 0, 0, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 2, "o", 3, 1, 0, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 2, "o", 3, 0, 1, 7))).isNotEqualTo(before);
        assertThat(Digest.session(session(1, 2, "o", 3, 0, 0, 8))).isNotEqualTo(before);
    }

    private static SessionRecord session(
            long id, int timeout, String owner, long openedAt, int passwordByte, int position, long index) {
        byte[] password = new byte[16];
        password[15] = (byte) passwordByte;
        SessionRecord session = new SessionRecord(id, new Txn.OpenSession(password, timeout, owner, openedAt), 0);
        session.addAnswer(index, new Result.Failed(Result.Reason.NOT_EMPTY, position));
        return session;
    }

    private static Znode node(String name) {
        Znode node = new Znode(new Znode(null, "", NodeKind.PERSISTENT), name, NodeKind.PERSISTENT);
        node.setData(new byte[0]);
        return node;
    }
}
