package io.quorate.embedded.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.process.ClientOperation.Outcome;
import io.quorate.embedded.sim.Oracle;
import io.quorate.embedded.sim.PropertyViolated;
import io.quorate.embedded.sim.StoredConfig;
import io.quorate.linearizability.testing.VersionedStore;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each check detects the error that it exists for, and accepts a correct history. */
class FalseResultsTest {

    private static final String KEY = "kv/0/k1";

    private final Oracle oracle = new Oracle();
    private final List<ClientOperation> operations = new ArrayList<>();
    private long lastOperation;
    private long time;

    /** Session 1 creates the key at 2 and changes it at 3 and 4. */
    @BeforeEach
    void commitSome() {
        oracle.letValuesRepeatUnless(key -> key.toString().contains("/k"));
        commit(new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1000, "c", 1));
        create(NodeKind.PERSISTENT, "/" + KEY, "v1");
        write(new NodeChange.Updated("/" + KEY, bytes("v2")));
        write(new NodeChange.Updated("/" + KEY, bytes("v3")));
    }

    private static byte[] bytes(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private void commit(Txn txn) {
        oracle.apply(new LogRecord(1, oracle.lastIndex() + 1, 0, RecordType.TXN, new TxnCodec().encode(txn)));
    }

    private void write(NodeChange... changes) {
        commit(new Txn.Write(1, ++lastOperation, 0, 1, List.of(changes), Result.Done.INSTANCE));
    }

    /** Creates an entry and its missing parents. */
    private void create(NodeKind kind, String path, String value) {
        List<NodeChange> changes = new ArrayList<>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            String parent = path.substring(0, slash);
            if (oracle.state().get(Key.of(parent)).isEmpty()) {
                changes.add(new NodeChange.Created(parent, bytes("c"), NodeKind.CONTAINER, 0, false));
            }
        }
        changes.add(new NodeChange.Created(path, bytes(value), kind, 0, false));
        write(changes.toArray(new NodeChange[0]));
    }

    private void reported(VersionedStore.Input input, boolean latest, VersionedStore.Output output) {
        time += 2;
        operations.add(new ClientOperation(1, 1, input, latest, time, time + 1, Outcome.ANSWERED, output));
    }

    private void notifiedOfAll() {
        reported(new VersionedStore.Create(KEY, "v1"), true, new VersionedStore.Committed(2));
        reported(new VersionedStore.Update(KEY, "v2", VersionedStore.ANY), true, new VersionedStore.Committed(3));
        reported(new VersionedStore.Update(KEY, "v3", VersionedStore.ANY), true, new VersionedStore.Committed(4));
    }

    private static VersionedStore.Found found(String value, long modified) {
        return new VersionedStore.Found(value, 2, modified);
    }

    private void read(boolean latest, VersionedStore.Output output) {
        reported(new VersionedStore.Get(KEY), latest, output);
    }

    private List<String> judged() {
        return new OperationChecks(operations, oracle).violations();
    }

    private void assertFound(String check) {
        assertThat(judged()).isNotEmpty().allMatch(violation -> violation.startsWith(check));
    }

    @Test
    void correctHistoryIsAccepted() {
        notifiedOfAll();
        read(true, found("v3", 4));
        read(false, found("v3", 4));
        assertThat(judged()).isEmpty();
    }

    @Test
    void acknowledgedButUncommittedWriteIsDetected() {
        notifiedOfAll();
        reported(new VersionedStore.Create("kv/1/k2", "v9"), true, new VersionedStore.Committed(5));
        assertFound("AcknowledgedIsCommitted");
    }

    @Test
    void acknowledgedWriteOfADifferentValueIsDetected() {
        reported(new VersionedStore.Create(KEY, "v9"), true, new VersionedStore.Committed(2));
        assertFound("AcknowledgedIsCommitted");
    }

    @Test
    void failedButCommittedWriteIsDetected() {
        operations.add(
                new ClientOperation(1, 1, new VersionedStore.Create(KEY, "v1"), true, 1, 2, Outcome.FAILED, null));
        assertFound("NoExtraWrites");
    }

    @Test
    void refusedButCommittedWriteIsDetected() {
        reported(
                new VersionedStore.Create(KEY, "v1"),
                true,
                new VersionedStore.Refused(0, VersionedStore.Reason.KEY_EXISTS));
        assertThat(judged()).anyMatch(violation -> violation.startsWith("NoExtraWrites"));
    }

    @Test
    void writeCommittedTwiceIsDetected() {
        oracle.letValuesRepeatUnless(key -> true);
        assertViolates("WritesOnce", () -> create(NodeKind.PERSISTENT, "/b", "v1"));
    }

    private static void assertViolates(String property, ThrowingCallable falseResult) {
        assertThatThrownBy(falseResult).isInstanceOf(PropertyViolated.class).hasMessageStartingWith(property);
    }

    @Test
    void staleReadOfTheLatestStateIsDetected() {
        notifiedOfAll();
        read(true, found("v2", 3));
        assertFound("Linearizability");
    }

    @Test
    void staleReadAfterAWriteToAnotherKeyIsDetected() {
        create(NodeKind.PERSISTENT, "/kv/0/k2", "w1");
        notifiedOfAll();
        reported(new VersionedStore.Create("kv/0/k2", "w1"), true, new VersionedStore.Committed(5));
        read(true, new VersionedStore.Absent());
        assertFound("Linearizability");
    }

    @Test
    void sessionThatMissesItsOwnWriteIsDetected() {
        notifiedOfAll();
        read(false, found("v1", 2));
        assertFound("SessionConsistency");
    }

    @Test
    void sessionThatGoesBackIsDetected() {
        read(false, found("v2", 3));
        read(false, found("v1", 2));
        assertFound("SessionConsistency");
    }

    @Test
    void readOfALaterWriteIsDetected() {
        read(false, found("v3", 4));
        notifiedOfAll();
        assertThat(judged()).anyMatch(violation -> violation.startsWith("SessionConsistency"));
    }

    /** Checks lines of a watch. The model of the watch itself is shared with the simulation. */
    private List<String> watched(String... lines) {
        WatchChecks checks = new WatchChecks(oracle);
        checks.check("p", List.of(lines));
        return checks.violations();
    }

    private static String put(long modified, String value) {
        return "+,/" + KEY + ",2," + modified + ",-,1," + value;
    }

    private String initial() {
        return "! batch 1 3 true false " + put(3, "v2");
    }

    private String next() {
        return "! batch 1 4 false false " + put(4, "v3");
    }

    @Test
    void completeWatchIsAccepted() {
        assertThat(watched("! session 1", containers(initial()), next(), "7 committed 1 4"))
                .isEmpty();
    }

    /** Adds the parents that were created with the key, because the watch reports them too. */
    private String containers(String line) {
        StringBuilder all = new StringBuilder(line);
        oracle.below(SubtreeWatch.KEY, 3).forEach((key, entry) -> {
            if (!key.toString().equals("/" + KEY)) {
                all.append(" +,").append(key).append(",2,2,-,1,c");
            }
        });
        return all.toString();
    }

    @Test
    void watchThatMissesAChangeIsDetected() {
        write(new NodeChange.Updated("/" + KEY, bytes("v4")));
        assertThat(watched("! session 1", containers(initial()), "! batch 1 5 false false " + put(5, "v4")))
                .isNotEmpty()
                .allMatch(violation -> violation.startsWith("WatchConsistency"));
    }

    @Test
    void replyThatOvertakesTheWatchIsDetected() {
        assertThat(watched("! session 1", containers(initial()), "7 committed 1 4", next()))
                .isNotEmpty()
                .allMatch(violation -> violation.startsWith("WatchConsistency"));
    }

    private static List<String> alone(Held... held) {
        HeldChecks checks = new HeldChecks();
        checks.checkAlone("ExclusiveLock", List.of(held));
        return checks.violations();
    }

    @Test
    void twoHoldersAtTheSameTimeAreDetected() {
        assertThat(alone(new Held("a", 1, 10, 20), new Held("b", 2, 21, 30))).isEmpty();
        assertThat(alone(new Held("a", 1, 10, 20), new Held("b", 2, 20, 30))).hasSize(1);
        assertThat(alone(new Held("a", 1, 10, 40), new Held("b", 2, 15, 16), new Held("c", 3, 30, 50)))
                .hasSize(2);
    }

    @Test
    void laterHolderWithASmallerTokenIsDetected() {
        assertThat(alone(new Held("a", 2, 10, 20), new Held("b", 1, 30, 40))).hasSize(1);
    }

    @Test
    void guardedWriteAfterThatOfTheNextHolderIsDetected() {
        HeldChecks checks = new HeldChecks();
        checks.checkGuarded(
                List.of(new GuardedWrite(7, new Held("a", 1, 0, 0)), new GuardedWrite(6, new Held("b", 2, 0, 0))));
        assertThat(checks.violations()).singleElement().asString().startsWith("ExclusiveLock");
    }

    private static List<String> terms(String... lines) {
        HeldChecks checks = new HeldChecks();
        checks.checkTerms("p", List.of(lines));
        return checks.violations();
    }

    @Test
    void incompleteTermsAreDetected() {
        assertThat(terms("! acquired 1", "! led 1 5 6", "! lost 1 X", "! acquired 2"))
                .isEmpty();
        assertThat(terms("! acquired 1", "! acquired 2")).hasSize(1);
        assertThat(terms("! acquired 2", "! lost 2 X", "! acquired 1")).hasSize(1);
        assertThat(terms("! lost 1 X")).hasSize(1);
        assertThat(terms("! led 1 5 6")).hasSize(1);
    }

    @Test
    void ephemeralThatOutlivesItsSessionIsDetected() {
        create(NodeKind.EPHEMERAL, "/e", "e");
        assertViolates("EphemeralOwners", () -> commit(new Txn.CloseSession(1, true, 2, List.of())));
    }

    private List<String> seen(String... lines) {
        ConfigChecks checks = new ConfigChecks(oracle);
        checks.check("p", List.of(lines));
        return checks.violations();
    }

    @Test
    void uncommittedConfigurationIsDetected() throws IOException {
        ByteArrayOutputStream revision = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(revision)) {
            out.writeBytes(StoredConfig.HEADING);
            out.writeLong(0);
            out.writeUTF("author");
            out.writeUTF("comment");
            out.writeInt(ConfigSightings.KEYS.size());
            for (String key : ConfigSightings.KEYS) {
                out.writeUTF(key);
                out.writeInt(1);
                out.writeBytes("x");
            }
        }
        create(NodeKind.PERSISTENT, "/config-revisions/shop/1", revision.toString(StandardCharsets.UTF_8));

        assertThat(seen("! seen 0 -", "! seen 1 x")).isEmpty();
        assertThat(seen("! seen 1 -,x")).hasSize(1);
        assertThat(seen("! seen 2 -")).hasSize(1);
        assertThat(seen("! seen 1 x", "! seen 0 -")).hasSize(1);
    }

    @Test
    void outdatedFinalConfigurationIsDetected() {
        ConfigChecks checks = new ConfigChecks(oracle);
        checks.checkLast("p", 7, 7);
        assertThat(checks.violations()).isEmpty();
        checks.checkLast("p", 6, 7);
        assertThat(checks.violations()).singleElement().asString().startsWith("ConfigConsistency");
    }

    @Test
    void sessionThatOutlivesItsProcessIsDetected() {
        ExpiryChecks checks = new ExpiryChecks(oracle);
        assertThat(checks.leftByTheDead(List.of("c", "d"))).isEmpty();
        assertThat(checks.leftByTheDead(List.of("d")))
                .singleElement()
                .asString()
                .startsWith("DeadSessionsExpire");
        commit(EXPIRED);
        assertThat(checks.leftByTheDead(List.of("d"))).isEmpty();
    }

    // ---- members' disks

    private static final Txn OPENED = new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1000, "c", 1);

    private static final Txn EXPIRED = new Txn.CloseSession(1, true, 2, List.of());

    private static Txn wrote(long operation, NodeChange change) {
        return new Txn.Write(1, operation, 0, 1, List.of(change), Result.Done.INSTANCE);
    }

    private static NodeChange created(NodeKind kind) {
        return new NodeChange.Created("/e", bytes("e"), kind, 0, false);
    }

    /** Returns a log with consecutive records. */
    private static List<LogRecord> log(Txn... txns) {
        List<LogRecord> records = new ArrayList<>();
        long hash = 0;
        for (Txn txn : txns) {
            LogRecord record = new LogRecord(1, records.size() + 1L, hash, RecordType.TXN, new TxnCodec().encode(txn));
            hash = record.hash();
            records.add(record);
        }
        return records;
    }

    private static CommittedSequence sequence(List<LogRecord> records) {
        CommittedSequence sequence = new CommittedSequence();
        sequence.append(1, records);
        return sequence;
    }

    private static void assertFound(String check, CommittedSequence sequence) {
        assertThat(sequence.violations()).singleElement().asString().startsWith(check);
    }

    @Test
    void logThatContradictsTheCommittedRecordsIsDetected() {
        var mine = log(OPENED, wrote(1, created(NodeKind.PERSISTENT)));
        var other = log(OPENED, wrote(1, created(NodeKind.EPHEMERAL)), EXPIRED);
        assertThat(sequence(mine).violations()).isEmpty();
        CommittedSequence forked = sequence(mine);
        forked.append(2, other.subList(2, 3));
        assertFound("AcknowledgedIsCommitted", forked);
        assertFound("AcknowledgedIsCommitted", sequence(other.subList(1, 2)));
    }

    @Test
    void operationCommittedTwiceIsDetected() {
        Txn once = wrote(1, created(NodeKind.PERSISTENT));
        assertFound("NoExtraWrites", sequence(log(OPENED, once, once)));
    }

    @Test
    void ephemeralLeftByTheEndOfItsSessionIsDetectedInTheSequence() {
        assertFound("EphemeralOwnership", sequence(log(OPENED, wrote(1, created(NodeKind.EPHEMERAL)), EXPIRED)));
    }

    private static ProcessEnsemble.Status status(long applied, long digest) {
        return new ProcessEnsemble.Status("FOLLOWER", 1, applied, digest, "well");
    }

    @Test
    void memberWithADifferentStateIsDetected() {
        CommittedSequence sequence = sequence(log(OPENED, wrote(1, created(NodeKind.PERSISTENT))));
        for (long index = 1; index <= 2; index++) {
            sequence.compare(status(index, sequence.oracle().digestAt(index)));
        }
        sequence.compare(status(3, 8));
        assertThat(sequence.violations()).as("unknown records are not checked").isEmpty();
        sequence.compare(status(2, sequence.oracle().digestAt(1)));
        assertFound("StateDigest", sequence);
    }
}
