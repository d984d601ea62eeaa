package io.quorate.embedded.sim;

import io.quorate.mutation.testing.FirstFailure;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Mistakes in the sources of the engine. The named test must detect each. */
enum SourceBug {
    /** A truncation removes one entry too many from the index. */
    INDEX_LOSES_AN_ENTRY(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.INDEX, "(number + STRIDE - 1) / STRIDE", "number / STRIDE"),
    /** A truncation to just before an indexed record keeps its entry. */
    INDEX_KEEPS_A_STALE_ENTRY(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.INDEX, "(number + STRIDE - 1) / STRIDE", "number / STRIDE + 1"),
    /** A truncation does not change the index. */
    INDEX_IS_NOT_TRUNCATED(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.SEGMENT, "index.truncate(newLast.index() + 1 - firstIndex());", ""),
    /** After a truncation, the next record would have to follow a removed one. */
    TRUNCATION_KEEPS_THE_OLD_END(Check.CRASHES, Source.SEGMENT, "last = newLast;", ""),
    /** Unwritten records get into the next segment. */
    ROLL_LEAVES_PENDING_RECORDS(
            Check.CRASHES_OF_A_BUSY_STORAGE,
            Source.LOG,
            "private void roll() throws IOException { writePending();",
            "private void roll() throws IOException {"),
    /** Pending records of the old log get into the new log after an installation. */
    INSTALLATION_KEEPS_PENDING_RECORDS(Check.CRASHES, Source.LOG, "pending.clear(); close();", "close();"),
    /** A long record gets only the usual space. */
    LONG_RECORD_GETS_TOO_LITTLE_ROOM(
            Check.CRASHES,
            Source.SEGMENT,
            "Math.max(end + bytes, size + limits.preallocationBytes())",
            "size + limits.preallocationBytes()"),
    /** A segment counts as larger before the space is allocated. */
    SEGMENT_GROWS_ON_A_FULL_DISK(
            Check.CRASHES_OF_A_BUSY_STORAGE,
            Source.SEGMENT,
            "byte[] zeros = new byte[",
            "size = Math.max(size, to); byte[] zeros = new byte["),
    /** After waiting for space, the storage appends all records again. */
    RETRY_REPEATS_RECORDS(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "waiting ? records.stream()", "false ? records.stream()"),
    /** A snapshot from before an installation is published after it. */
    OVERTAKEN_SNAPSHOT_IS_PUBLISHED(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "if (writer == own) {", "if (true) {"),
    /** An older snapshot remains the newest one after an installation. */
    INSTALLED_SNAPSHOT_IS_NOT_THE_NEWEST(
            Check.CRASHES, Source.SNAPSHOTS, "kept.add(snapshot);", "kept.add(0, snapshot);"),
    /** An operation without space is lost instead of repeated. */
    OPERATION_WITHOUT_ROOM_IS_FORGOTTEN(
            Check.CRASHES_OF_A_BUSY_STORAGE,
            Source.QUEUE,
            "taken.element().run(); taken.remove();",
            "taken.remove().run();"),
    /** The member waits for ever for a snapshot without space, and takes no other one. */
    SNAPSHOT_WITHOUT_ROOM_IS_NOT_ABANDONED(Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "abandon(e); } }", "} }"),
    /** An obsolete snapshot leaves its file behind. */
    OVERTAKEN_SNAPSHOT_REMAINS(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "writer.abandon(); discarded =", "discarded ="),
    /** A snapshot continues in the file of one that an installation has ended between two parts. */
    PARTS_OUTLIVE_AN_INSTALLATION(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "discardOwn(); LogPoint point", "LogPoint point"),
    /** A later part of a deleted snapshot begins a new file. */
    SNAPSHOT_LACKS_ITS_FIRST_PARTS(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "if (snapshot.equals(discarded)) {", "if (false) {"),
    /** The protocol believes that the log has records which a snapshot has replaced. */
    SUMMARY_IS_NOT_COMPACTED(Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "summary.compacted(point, base);", ""),
    /** The second newest snapshot is deleted, although it is needed if the newest one is damaged. */
    SECOND_SNAPSHOT_IS_DELETED(
            Check.CRASHES_OF_A_BUSY_STORAGE,
            Source.SNAPSHOTS,
            "good.get(good.size() - required).lastIndex()",
            "newestIndex()"),
    /** Records are reported before the fsync that covers them. */
    APPENDS_ARE_REPORTED_WITHOUT_FSYNC(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.QUEUE, "storage().log().sync(); watch.end();", "watch.end();"),
    /** The check for space uses the end of the log instead of the end of the record. */
    ROOM_FOR_THE_RECORD_IS_NOT_CHECKED(
            Check.CRASHES_OF_A_BUSY_STORAGE, Source.SEGMENT, "if (end + bytes <= size) {", "if (end < size) {"),
    /** The installed snapshot counts as durable before the old log is deleted. */
    INSTALLATION_IS_DECLARED_DONE_TOO_EARLY(
            Check.CRASHES_OF_A_BUSY_STORAGE,
            "log/MemberStorage.java",
            "snapshots.put(writer); snapshots.noteVerified(snapshot); log.restartAfter(snapshot);",
            "snapshots.put(writer);"
                    + " metaStore.write(meta().withLog(snapshot.lastIndex(), UnfinishedFileChange.NOTHING));"
                    + " snapshots.noteVerified(snapshot); log.restartAfter(snapshot);"),
    /** A record whose quorum needs an admitted member waits for the next write. */
    ADMISSION_COMMITS_NOTHING(
            Check.LAST_WRITE, Source.LEADER, "learner.voter = true; considerCommit();", "learner.voter = true;"),
    /** A joining member learns the last commit only with the next one. */
    JOINING_MEMBER_DOES_NOT_LEARN_THE_COMMIT(
            Check.LAST_WRITE,
            "zab/Following.java",
            "enterPhase(Phase.BROADCAST); learnCommit(m.commitIndex());",
            "enterPhase(Phase.BROADCAST);"),
    /** A member is admitted only if a follower, and not the leader, is the last to store its admission. */
    COMMIT_BY_THE_OWN_DISK_ADMITS_NOBODY(Check.LAST_WRITE, Source.LEADER, "changes.admit(learner);", ""),
    // ---- the log and its recovery

    /** Records are acknowledged before an fsync. */
    ACKNOWLEDGED_WITHOUT_FSYNC(
            Check.SCENARIOS, Source.LOG, "writePending(); tail().file.force(false); });", "writePending(); });"),
    /** A new or renamed file may lose its name. */
    NAMES_ARE_NOT_FORCED(
            Check.SCENARIOS,
            Source.SEGMENT,
            "disk.rename(name + Names.TMP, name); disk.forceDirectory();",
            "disk.rename(name + Names.TMP, name);",
            Source.SNAPSHOTS,
            "disk.forceDirectory();",
            "",
            "log/MetaStore.java",
            "disk.forceDirectory();",
            ""),
    /** Records overwrite a part of the file that is not durable. */
    PREALLOCATION_IS_NOT_FORCED(
            Check.SCENARIOS,
            Source.SEGMENT,
            "writeZeros(size, wanted); file.force(true);",
            "writeZeros(size, wanted);"),
    /** The next segment exists before the records of the full one are durable. */
    FULL_SEGMENT_IS_NOT_FORCED(
            Check.SCENARIOS, Source.LOG, "tail().file.force(false); durable = end(); segments", "segments"),
    /** Removed records can appear after the new end again. */
    TRUNCATED_RECORDS_REMAIN(
            Check.SCENARIOS, Source.SEGMENT, "end = offset; clearTail();", "end = offset; file.force(true);"),
    /** Records are appended before the zeros of a truncation are durable. */
    TRUNCATION_IS_NOT_FORCED(
            Check.SCENARIOS,
            Source.SEGMENT,
            "end = offset; clearTail();",
            "end = offset; writeZeros(end, used); used = end;"),
    /** An interrupted truncation looks like damage. */
    TRUNCATION_IS_NOT_ANNOUNCED(
            Check.SCENARIOS,
            Source.STORAGE,
            "write(meta().withLog(index, new UnfinishedFileChange(UnfinishedFileChange.Kind.TRUNCATION, index)));",
            "write(meta().withLog(Math.min(index, meta().mark()), UnfinishedFileChange.NOTHING));"),
    /** A truncation removes records that a snapshot contains. */
    TRUNCATION_GOES_BELOW_A_SNAPSHOT(
            Check.SCENARIOS, Source.STORAGE, "if (index < snapshots.newestIndex()) {", "if (false) {"),
    /** The storage ignores wrong checksums. */
    CHECKSUMS_ARE_IGNORED(
            Check.SCENARIOS,
            "log/LogRecordCodec.java",
            "&& bytes.getInt(CHECKED_PREFIX) == crcOf(bytes, 0, CHECKED_PREFIX)",
            "",
            "log/LogRecordCodec.java",
            "|| bytes.getInt(4) != crcOf(bytes, PREFIX, extent - PREFIX) || !Sectors.isZero(bytes, extent, end)",
            ""),
    /** An intact record is accepted at any position. */
    CHAIN_IS_NOT_CHECKED(
            Check.SCENARIOS,
            Source.SEGMENT,
            "if (record.index() != expectedIndex) {",
            "if (true) { return null; } if (record.index() != expectedIndex) {",
            Source.EXAMINATION,
            "if (!segment.last().equals(next.header.before())) {",
            "if (false) {"),
    /** Zeros before durable records count as the end of the log. */
    ZEROS_END_THE_LOG(
            Check.SCENARIOS,
            "log/TailInspection.java",
            "if (later >= 0) {",
            "if (false) {",
            Source.EXAMINATION,
            "private void checkContinues(Segment segment, Segment next) throws IOException {",
            "private void checkContinues(Segment segment, Segment next) throws IOException { if (true) { return; }"),
    /** A changed record counts as a torn write. */
    DAMAGE_PASSES_FOR_A_TORN_WRITE(
            Check.SCENARIOS,
            "log/TailInspection.java",
            "return zeroSectors(extent) > declaredZeroSectors",
            "return true"),
    /** The storage continues after a failed fsync. */
    FAILED_FSYNC_IS_FORGOTTEN(Check.SCENARIOS, "log/FailStop.java", "if (failure == null) { failure = now; }", ""),
    /** Recovery relies on data that may only be in the page cache. */
    LAST_BATCH_IS_NOT_REWRITTEN(Check.SCENARIOS, Source.SEGMENT, "at = offsetOf(first, window);", "at = end;"),
    /** A member accepts an older epoch than that of its log. */
    EPOCH_OF_THE_LOG_IS_IGNORED(
            Check.SCENARIOS, "log/Meta.java", "return end.epoch() <= acceptedEpoch() ?", "return true ?"),
    /** The only copy of the promised epoch is overwritten. */
    PROMISE_IS_REWRITTEN_IN_PLACE(
            Check.SCENARIOS,
            "log/MetaStore.java",
            "writeSlot(Names.META_A, sector.duplicate()); writeSlot(Names.META_B, sector.duplicate());",
            "disk.delete(Names.META_A); writeSlot(Names.META_A, sector.duplicate());"),
    /** The log lacks the records after the older snapshots. */
    LOG_BEGINS_BEHIND_THE_NEWEST_SNAPSHOT(
            Check.SCENARIOS,
            Source.SNAPSHOTS,
            "return oldestHolds ? kept.get(0).lastIndex() : 0;",
            "return newestIndex();"),
    /** A snapshot gets its name before its content is durable. */
    SNAPSHOT_IS_NOT_FORCED(
            Check.SCENARIOS,
            "log/snapshot/SnapshotFileWriter.java",
            "file.force(true); file.close();",
            "file.close();"),
    /** An interrupted installation looks like damage. */
    INSTALLATION_IS_NOT_ANNOUNCED(
            Check.SCENARIOS, Source.STORAGE, "write(meta().withLog(meta().mark(), installation));", ""),

    // ---- the life of a session, as in testing/specs/lease-embedded.pml

    /** A replaced leader confirms renewals. */
    ROUND_NEEDS_NO_QUORUM(
            Check.LEADERSHIP,
            "member/LeaderDuties.java",
            "member.step(new Event.BeginRound(ticket));",
            "roundConfirmed(ticket);"),
    /** The leader confirms a renewal without starting the timeout again. */
    ROUND_IS_NO_SIGN_OF_LIFE(Check.LEADERSHIP, "member/LeaderDuties.java", "} else { heardOf(session); }", "}"),
    /** The leader accepts a write without starting the timeout again. */
    WRITE_IS_NO_SIGN_OF_LIFE(Check.LEADERSHIP, "member/LeaderDuties.java", "heardOf(operation.session());", ""),
    /** The leader expires a session whose write it has just queued. */
    TICK_IGNORES_NEW_WRITES(
            Check.LEADERSHIP, "member/LeaderDuties.java", "noteHeard(); expiry.expireSilent(", "expiry.expireSilent("),
    /** A write is proposed ahead of the expiry of its session. */
    WRITE_OVERTAKES_EXPIRY(
            Check.LEADERSHIP,
            "member/LeaderDuties.java",
            "requests.add(new Incoming(connection, 0, operation, weight));",
            "requests.addFirst(new Incoming(connection, 0, operation, weight));"),
    /** A new leader gives the sessions that it finds only half of their timeouts. */
    NEW_LEADER_SHORTENS_TIMEOUT(
            Check.LEADERSHIP,
            "member/LeaderDuties.java",
            "sessions().forEach(this::opened);",
            "sessions().forEach(s -> expiry.opened(s.id(), s.timeoutMillis() * 500_000L, markedNanos));"),
    /** A new leader confirms renewals before it has applied its log. Two places prevent that. */
    LEADER_SERVES_BEFORE_IT_APPLIES(
            Check.MEMBER_CHOICE,
            "member/LeaderDuties.java",
            "validator == null && isDrained()",
            "validator == null",
            "zab/Leading.java",
            "establish(); }",
            "establish(); return; }"),
    /** The first proof counts from a request that did not open the session. */
    OPENING_PROVES_FROM_ITS_LAST_REQUEST(
            Check.MEMBER_CHOICE,
            "session/SessionOpening.java",
            "firstSentNanos = frontEnd.ticker.nanos(); }",
            "} firstSentNanos = frontEnd.ticker.nanos();"),
    /** A write counts from its last sending, although the leader received an earlier one. */
    REPEATED_WRITE_IS_A_PROOF(Check.MEMBER_CHOICE, "session/SessionOperation.java", "applied && sends == 1", "applied"),
    /** The answer to the first sending of a read confirms the second one. */
    OLD_CONNECTION_CONFIRMS(Check.MEMBER_CHOICE, "session/SessionLink.java", "connection++;", ""),
    /** A read that never reaches the leader extends the lease. */
    LOCAL_READ_IS_A_PROOF(
            Check.MEMBER_CHOICE, "session/SessionOperation.java", "return mode != Read.ANY;", "return true;"),
    /** The members end a closing session while its leases still seem held. */
    CLOSE_PRECEDES_ITS_PUBLICATION(
            Check.MEMBER_CHOICE,
            "session/SessionCore.java",
            "closedPublished = true;",
            "closedPublished = true; link.closeSession();"),

    // ---- the replicated state

    /** The last change of a commit is missing. */
    HALF_A_COMMIT_IS_APPLIED(
            Check.HISTORIES,
            "tree/StateMachine.java",
            "List<NodeChange> changes = write.changes();",
            "List<NodeChange> changes = write.changes().size() > 1"
                    + " ? write.changes().subList(0, write.changes().size() - 1) : write.changes();"),
    /** The same mistake in the member only, so that its state differs from the reference. */
    MEMBER_APPLIES_HALF_A_COMMIT(
            Check.SCHEDULES,
            "member/Replica.java",
            "? decode(record)",
            "? decode(record) instanceof Txn.Write write && write.changes().size() > 1"
                    + " ? new Txn.Write(write.session(), write.operation(), write.acknowledged(), write.timeMillis(),"
                    + " write.changes().subList(0, write.changes().size() - 1), write.result())"
                    + " : decode(record)"),
    /** A failed commit leaves the parents that it created. */
    FAILED_COMMIT_CREATES_PARENTS(
            Check.HISTORIES,
            Source.VALIDATOR,
            "draft.undo(); write = new Txn.Write(session.id, operation, acknowledged, nowMillis, List.of(), result);",
            "List<NodeChange> kept = draft.changes.stream().filter(change -> change instanceof NodeChange.Created"
                    + " created && created.kind() == NodeKind.PERSISTENT && created.data() == null).toList();"
                    + " draft.undo(); write = new Txn.Write(session.id, operation, acknowledged, nowMillis, kept,"
                    + " result);"),
    /** A failed request for several tickets leaves the first ones. */
    FAILED_REQUEST_TAKES_TICKETS(
            Check.HISTORIES,
            Source.VALIDATOR,
            "draft.undo(); write = new Txn.Write(session.id, operation, acknowledged, nowMillis, List.of(), result);",
            "List<NodeChange> kept = draft.changes.stream()"
                    + ".allMatch(change -> io.quorate.spi.TicketName.isReserved(Paths.name(change.path())))"
                    + " ? List.copyOf(draft.changes) : List.of(); draft.undo();"
                    + " write = new Txn.Write(session.id, operation, acknowledged, nowMillis, kept, result);"),
    /** The leader remembers the changes of a failed commit. */
    FAILED_COMMIT_IS_REMEMBERED(Check.HISTORIES, Source.VALIDATOR, "draft.undo(); write =", "write ="),
    /** A failure is not recorded, so that a retry may succeed. */
    FAILURE_IS_NOT_RECORDED(
            Check.HISTORIES,
            Source.VALIDATOR,
            "draft.undo(); write =",
            "draft.undo(); if (true) { return refused(result); } write ="),
    /** The end of a session leaves one of its nodes. */
    CLOSE_LEAVES_A_NODE(
            Check.HISTORIES,
            Source.VALIDATOR,
            "for (String path : ownedBy(session)) {",
            "for (String path : ownedBy(session).stream().limit(Math.max(0, ownedBy(session).size() - 1)).toList()) {"),
    /** A retry is executed again. */
    RETRY_REPEATED(
            Check.HISTORIES,
            Source.VALIDATOR,
            "if (operation <= session.lastOperation) { return answerRetry(session, operation); }"
                    + " long next = session.lastOperation + 1; if (operation != next) {",
            "long next = session.lastOperation + 1; if (false) {"),
    /** The leader judges a request on the applied state, and ignores pending proposals. */
    PROPOSALS_ARE_OVERLOOKED(
            Check.HISTORIES,
            Source.VALIDATOR,
            "pending.forgetUpTo(state.appliedIndex());",
            "pending.forgetUpTo(Long.MAX_VALUE);"),
    /** A container is removed although a proposal adds a child. */
    REFILLED_CONTAINER_IS_REAPED(
            Check.HISTORIES,
            Source.VALIDATOR,
            "if (node == null || pending.shadow(path) != null) {",
            "if (node == null) {"),
    /** A client may delete the children of a node that it may not change. */
    DELETION_NEEDS_NO_PERMISSION(
            Check.HISTORIES,
            "tree/validation/BatchDraft.java",
            "!guard.access.allows(client, permission)",
            "permission != AccessList.DELETE && !guard.access.allows(client, permission)"),
    /** A session may own so many paths that no transaction can close it. */
    PATHS_UNBOUNDED(
            Check.HISTORIES,
            "tree/validation/Draft.java",
            "if (bytes > limits.ephemeralPathBytes()) {",
            "if (false) {"),
    /** The digest does not cover the index of the last change of a node's children. */
    DIGEST_MISSES_A_FIELD(Check.DIGEST, "tree/Digest.java", "+ node.pzxid * K3", ""),
    /** Changes below a watched key are not reported. */
    SUBTREE_WATCH_MISSES_CHANGES(
            Check.HISTORIES,
            "tree/WatchRegistry.java",
            "note(end == 0 ? Paths.ROOT : path.substring(0, end), subtrees, change);",
            ""),
    /** A snapshot contains later changes. */
    SNAPSHOT_MIXES_INDEXES(
            Check.HISTORIES,
            "tree/SnapshotWriter.java",
            "void beforeChange(Znode node) { write(node); cutIfLong(); }",
            "void beforeChange(Znode node) { }",
            "tree/SnapshotWriter.java",
            "void beforeChange(SessionRecord session) { write(session); cutIfLong(); }",
            "void beforeChange(SessionRecord session) { }"),
    /** A new disk counts before a quorum knows that the old one does not. */
    ADMITTED_BEFORE_IT_IS_COMMITTED(
            Check.ADMISSION,
            "zab/MemberChanges.java",
            "&& Math.min(learner.acknowledged, peer.commitIndex()) >= learner.admission",
            ""),
    /** A new disk counts before it has the record of its admission. */
    ADMITTED_BEFORE_IT_IS_STORED(
            Check.ADMISSION,
            Source.CHANGES,
            "Math.min(learner.acknowledged, peer.commitIndex())",
            "peer.commitIndex()"),
    /** A new disk counts as soon as it has the record of its admission. */
    ADMITTED_BY_ITS_OWN_COPY(
            Check.ADMISSION,
            Source.CHANGES,
            "Math.min(learner.acknowledged, peer.commitIndex())",
            "learner.acknowledged"),
    /** A new disk leads before its admission. */
    NEW_DISK_LEADS(
            Check.ADMISSION,
            Source.LOOKING,
            "peer.quorum().includes(leader) && voter",
            "peer.quorum().includes(leader)"),
    /** A new disk counts for an epoch before its admission. */
    NEW_DISK_SUPPORTS_A_LEADER(Check.ADMISSION, "zab/Following.java", "promised && promise.voter()", "promised"),
    /** A new disk counts for commits and reads before its admission. */
    NEW_DISK_COUNTS_AS_A_FOLLOWER(
            Check.ADMISSION,
            "zab/Learners.java",
            "return learner.isActive() && learner.voter &&",
            "return learner.isActive() &&"),
    /** A leader accepts a replaced disk. */
    OLD_DISK_FOLLOWS(
            Check.ADMISSION, Source.CHANGES, "info.voter() && membership.isReplaced(id, info.disk())", "false"),
    /** A disk takes part although its own log names another one. */
    OLD_DISK_IGNORES_ITS_LOG(
            Check.ADMISSION, Source.LOOKING, "state.membership().isReplaced(self, state.disk())", "false"),
    /** A leader changes the members before it has committed a record of its own epoch. */
    CHANGE_BEFORE_THE_EPOCH_IS_ESTABLISHED(
            Check.MEMBERS,
            Source.LEADER,
            "if (!takesProposals()) {",
            "if (phase != Phase.SYNCHRONIZATION && !takesProposals()) {"),
    /** One list gives a vote to all joining members. */
    SEVERAL_MEMBERS_GAIN_A_VOTE(
            Check.MEMBERS,
            Source.CHANGES,
            "MemberList next = present.with(id, MemberList.Part.VOTER);",
            "MemberList next = MemberList.of(present.text().replace(\"JOINING\", \"VOTER\"));"),
    /** A leader logs a list without itself, and still counts its own copy. */
    LEADER_REMOVES_ITSELF(
            Check.MEMBERS,
            Source.CHANGES,
            "if (!next.voters().contains(peer.config.self())) {",
            "if (next.voters().isEmpty()) {",
            Source.LEADER,
            "if (leaves &&",
            "if (false &&"),
    /** A member leads although its own list gives it no vote. */
    OBSERVER_LEADS(Check.MEMBERS, Source.LOOKING, "peer.quorum().includes(leader) && voter", "voter"),
    /** A member without a vote on the leader's list counts for the epoch. */
    OBSERVER_SUPPORTS_A_LEADER(
            Check.MEMBERS, Source.LEADER, "if (!peer.quorum().includes(learner.member)) {", "if (false) {"),
    /** A member joins a leader because others name it, and so follows a crashed leader for ever. */
    LEADER_BY_HEARSAY(
            Check.ELECTION,
            "zab/Looking.java",
            "if (!claimsToLead(leader) || !isBacked(leader)) { return false; } if (heardFrom",
            "if (heardFrom[leader] != null && heardFrom"),
    /** A leader offers an epoch that it may forget in a crash. */
    EPOCH_OFFERED_BEFORE_IT_IS_DURABLE(
            Check.PROTOCOL,
            Source.LEADER,
            "persistPromise(peer.roleNumber, promise);",
            "persistPromise(peer.roleNumber, promise); onPromisePersisted();",
            Source.LEADER,
            "StorageCompletion.PromisePersisted) { onPromisePersisted();",
            "StorageCompletion.PromisePersisted) {"),
    /** A follower acknowledges an epoch that it may forget in a crash. */
    EPOCH_ACKNOWLEDGED_BEFORE_IT_IS_DURABLE(
            Check.PROTOCOL,
            "zab/Following.java",
            "if (phase == Phase.DISCOVERY) { acknowledgeEpoch(true);",
            "if (phase == Phase.DISCOVERY) {",
            "zab/Following.java",
            "persistPromise(peer.roleNumber, next);",
            "persistPromise(peer.roleNumber, next); acknowledgeEpoch(true);"),
    /** A follower accepts a new epoch without storing its promise. Early and late followers share this code. */
    FOLLOWER_STORES_NO_PROMISE(
            Check.PROTOCOL,
            "zab/Following.java",
            "peer.out().persistPromise(peer.roleNumber, next);",
            "promise = next; acknowledgeEpoch(true);"),
    /** A promise still counts after its leader has restarted. */
    PROMISE_IGNORES_THE_INCARNATION(Check.PROTOCOL, "zab/EpochPromise.java", "&& incarnation == memberIncarnation", ""),
    /** A leader counts a follower that has more records of the same epoch. */
    ABDICATION_BY_EPOCH(
            Check.PROTOCOL,
            Source.LEADER,
            "learner.history.end().isAfter(electedWith)",
            "learner.history.end().epoch() > electedWith.epoch()"),
    /** A follower appends a record that continues another history. */
    CHAIN_HASH_UNCHECKED(Check.PROTOCOL, "zab/Following.java", "&& record.prevHash() == end.hash()", ""),
    /** A leader commits a record that only a minority has. */
    ONE_COPY_TOO_FEW_COMMITS(Check.PROTOCOL, "zab/Learners.java", "isReachedBy(copies)", "isReachedBy(copies + 1)"),
    /** A leader counts its own copy before the fsync. */
    LEADER_COUNTS_ITS_UNSYNCED_COPY(
            Check.PROTOCOL,
            Source.LEADER,
            "durableAtQuorum(log.durableIndex())",
            "durableAtQuorum(log.writtenIndex())"),
    /** A new leader chooses a read index before it knows which records are committed. */
    ROUND_BEFORE_ESTABLISHED(
            Check.PROTOCOL,
            Source.LEADER,
            "if (phase == Phase.BROADCAST) { rounds.request(",
            "if (true) { rounds.request("),
    /** A leader confirms a read without asking whether it still leads. */
    ROUND_NEEDS_NO_ANSWER(Check.PROTOCOL, "zab/Learners.java", "peer.quorum().isReachedBy(answers)", "true"),
    /** Answers to earlier rounds confirm a new one, so a replaced leader serves stale reads. */
    OLD_ANSWERS_CONFIRM(Check.PROTOCOL, "zab/Learners.java", "learner.heardRound >= round", "learner.heardRound > 0"),
    /** A session's read misses a write that a follower has committed before the leader. */
    READ_AT_THE_COMMIT_INDEX(
            Check.LEADERSHIP, "member/LeaderDuties.java", "member.peer().readIndex()", "member.peer().commitIndex()"),
    /** A follower gets no commit although its own copy is late, and waits for its disk. */
    SLOW_FOLLOWER_GETS_NO_COMMIT(
            Check.FOLLOWER_COMMIT,
            "zab/Learner.java",
            "Math.min(acknowledged, leaderAcknowledged)",
            "leaderAcknowledged"),
    /** A deletion does not count as a change of the parent's children. */
    DELETION_LEAVES_PZXID(Check.HISTORIES, Source.TREE, "parent.pzxid = index; nodes--;", "nodes--;"),
    /** A sequence number is used twice. */
    SEQUENCE_NUMBER_REPEATS(Check.HISTORIES, Source.TREE, "if (change.sequential()) { siblings.sequence++; }", "");

    /** The tests, each for one kind of mistake. */
    enum Check {
        CRASHES("internal.log.CrashConsistencyTest"),
        CRASHES_OF_A_BUSY_STORAGE("internal.member.StoreRunTest"),
        LAST_WRITE("sim.LastWriteTest"),
        MEMBER_CHOICE("internal.session.MemberChoiceTest"),
        SCENARIOS("internal.log.ScenarioTest"),
        HISTORIES("internal.tree.RandomHistoryTest"),
        DIGEST("internal.tree.DigestTest"),
        ADMISSION("internal.zab.AdmissionTest"),
        MEMBERS("internal.zab.MemberListTest"),
        ELECTION("internal.zab.FastLeaderElectionPaperTest"),
        PROTOCOL("internal.zab.ZabPaperTest"),
        FOLLOWER_COMMIT("internal.zab.FollowerCommitTest"),
        LEADERSHIP("sim.LeadershipTest"),
        SCHEDULES("sim.EngineSimulationTest");

        private final String test;

        Check(String test) {
            this.test = "io.quorate.embedded." + test;
        }

        /** Runs the test on these classes. Returns its first failure, or null. */
        @Nullable
        AssertionError firstFailure(MutatedClasses classes) throws ClassNotFoundException {
            return FirstFailure.in(classes.loadClass(test));
        }
    }

    /** Sources with several mistakes. */
    private static final class Source {
        static final String INDEX = "log/SparseIndex.java";
        static final String SEGMENT = "log/Segment.java";
        static final String LOG = "log/TransactionLog.java";
        static final String SNAPSHOTS = "log/snapshot/SnapshotStore.java";
        static final String QUEUE = "member/DurableStore.java";
        static final String LEADER = "zab/Leading.java";
        static final String LOOKING = "zab/Looking.java";
        static final String CHANGES = "zab/MemberChanges.java";
        static final String STORAGE = "log/MemberStorage.java";
        static final String EXAMINATION = "log/Examination.java";
        static final String VALIDATOR = "tree/validation/Validator.java";
        static final String TREE = "tree/ZnodeTree.java";
    }

    final Check check;

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    /** Creates a mistake with one or several changes. Each has a source, the right code, and the wrong code. */
    SourceBug(Check check, String... changes) {
        this.check = check;
        this.mutations = Mutation.in("backend-embedded/src/main/java/io/quorate/embedded/internal/", changes);
    }
}
