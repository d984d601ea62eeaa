package io.quorate.embedded.sim.recipes;

import io.quorate.mutation.testing.Mutation;

/** Mistakes in the recipes and in the code of their sessions. Some schedule must detect each. */
enum RecipeBug {

    // ---- ownership

    /** A holder trusts its lease until the news of its end arrives. */
    DEADLINE_IS_IGNORED(Source.OWNERSHIP, "if (provenNanos() <= 0) {", "if (false) {"),
    /** The deadline is measured from the answer of a renewal instead of its request. */
    DEADLINE_FROM_RECEIVE_TIME(
            Source.SESSION_CORE, "renewal.confirmed(now)", "renewal.confirmed(frontEnd.ticker.nanos() + 60_000_000L)"),
    /** The ticket of a lost lease stays. */
    PERMIT_LEAKS(Source.OWNERSHIP, "removeTicket(); onEnd", "onEnd"),
    /** A release also removes the ticket of the last contender. */
    RELEASE_DELETES_A_SUCCESSOR(
            Source.OWNERSHIP,
            "session.dequeue(ticket).whenComplete((done, failure) -> {",
            "session.list(ticket.queue(), io.quorate.spi.Listing.Content.KEYS, io.quorate.spi.Read.ANY)"
                    + ".thenCompose(all -> session.commit(Commit.builder().delete(all.keys().get(all.keys().size() - 1)).build()))"
                    + ".handle((result, failure) -> true).thenCompose(done -> session.dequeue(ticket))"
                    + ".whenComplete((done, failure) -> {"),
    /** A release completes before the ticket is gone. */
    RELEASE_IS_OVER_TOO_EARLY(
            Source.OWNERSHIP,
            "session.closeAsync().whenComplete((closed, unclean) -> removal.complete(null));",
            "removal.complete(null);"),

    // ---- waiting

    /** A waiting client does not notice that the older tickets are gone. */
    WAKE_UP_IS_LOST(
            Source.LOCAL_QUEUE, "public void othersChanged() { evaluate(); }", "public void othersChanged() {}"),
    /** The list of older tickets lacks one. */
    CHILDREN_ARE_STALE(
            Source.TRACKER,
            "order = new LinkedHashSet<>(ticket.ahead());",
            "order = new LinkedHashSet<>(ticket.ahead().subList(0, Math.max(0, ticket.ahead().size() - 1)));"),
    /** One departure removes all waiting tickets from the client's view. */
    ONE_DEPARTURE_CLEARS_THE_LINE(
            Source.TRACKER,
            "retain(before, entry -> present.contains(entry.key()));",
            "retain(before, entry -> false);"),
    /** A client whose predecessor has left takes its own ticket for the first one. */
    ANY_FIRST_TICKET_IS_TAKEN_FOR_ONES_OWN(
            Source.TRACKER,
            "first.filter(order::contains).ifPresent(",
            "first.flatMap(other -> order.stream().filter(own::contains).findFirst()).ifPresent("),
    /** A client that stops waiting leaves its ticket behind. */
    GIVING_UP_KEEPS_THE_TICKET(Source.LOCAL_QUEUE, "release(ticket); if (first) {", "if (first) {"),
    /** A client whose turn has come gets the lock even if its ticket is gone. */
    OWNER_IS_NOT_CHECKED_AFTER_THE_WAIT(
            Source.TRACKER,
            "Ticket ticket = own.remove(entry); if (ticket != null) { tickets.add(ticket); }",
            "Ticket ticket = own.get(entry); if (ticket != null) { order.add(entry); }"),
    /** Reading the queue does not detect that the client's own tickets are missing. */
    READING_OVERLOOKS_OWN_TICKETS(
            Source.TRACKER,
            "retainOwn(before, present, departures == departuresBefore);"
                    + " if (before.stream().anyMatch(entry -> !present.contains(entry.key()))) {"
                    + " own.markUncertainExcept(entry -> present.contains(entry.key())); }",
            "own.seen(before);"),
    /** The next session treats the ticket of the last one as its own granted ticket. */
    TICKET_OF_THE_FORMER_SESSION_IS_ADOPTED(
            Source.ACQUISITION,
            "void failed(QuorateException cause) { if (giveUp()) { endedBy(cause); } }",
            "void failed(QuorateException cause) {"
                    + " Ticket former = parts.size() == 1 ? ticket : null;"
                    + " if (former != null && cause instanceof SessionExpiredException) {"
                    + " context.session().thenAccept(next -> complete(List.of(new Round(ClientQueues.of(context, next)).parts.get(0).own(former))));"
                    + " } else if (giveUp()) { endedBy(cause); } }"),
    /** A session does not report the gap after a disconnection. */
    GAP_IS_NOT_TOLD(
            Source.GROUP,
            "if (!served.isEmpty()) { deliveries.toAll(new WatchBatch(state.appliedIndex(), false, true, changes), servedNow()); }",
            ""),
    /** A ticket that left during a disconnection still counts. */
    DEPARTURE_IN_A_GAP_IS_MISSED(
            Source.TRACKER,
            "if (!isThere) { gone(entry, number, first);",
            "if (!isThere && !batch.gap()) { gone(entry, number, first);"),
    /** A client gives up instead of waiting. */
    GIVES_UP_INSTEAD_OF_WAITING(
            Source.ACQUISITION, "queued = true; if (isTry) { completeEmpty(); }", "queued = true; completeEmpty();"),
    /** An attempt without waiting fails although the lock is free. */
    TRYING_GIVES_UP_TOO_EARLY(
            Source.TRY_CHECK,
            "checks.stream().allMatch(CompletableFuture::join) ? Optional.of(sharing) : Optional.empty()",
            "Optional.empty()"),
    /** An owner does not learn that another client has removed its ticket. */
    REMOVAL_IS_NOT_NOTICED(
            Source.LOCAL_QUEUE, "lost.forEach(ownership -> ownership.lose(LossCause.ENTRY_DELETED));", ""),
    /** An attempt ends with the session on which it began. */
    ATTEMPT_ENDS_WITH_ITS_SESSION(
            Source.ACQUISITION,
            "if (cause instanceof SessionExpiredException) { attempt(); } else {",
            "if (cause instanceof SessionExpiredException) { } else {"),
    /** A session reports a gap before the state of the connection. */
    GAP_IS_TOLD_TOO_EARLY(Source.DELIVERIES, "link++;", ""),
    /** A reader overtakes an older writer. */
    READER_PASSES_A_WRITER(
            Source.READ_WRITE,
            "if (!entry.label().equals(READ) && !queue.sharing().contains(entry)) {",
            "if (i == 0 && !entry.label().equals(READ) && !queue.sharing().contains(entry)) {"),
    /** Each older ticket counts as one permit. */
    WEIGHTS_ARE_IGNORED(Source.SEMAPHORE, "taken += weight(entry.label());", "taken++;"),
    /** A semaphore grants one permit too many. */
    ONE_PERMIT_TOO_MANY(Source.SEMAPHORE, "if (taken + weight > permits) {", "if (taken + weight > permits + 1) {"),
    /** A client never notices a change of the number of permits. */
    PERMITS_ARE_READ_ONCE(
            Source.SETTING,
            "entry = change instanceof WatchBatch.Change.Put put ? put.entry() : null;",
            "entry = change instanceof WatchBatch.Change.Put put && entry == null ? put.entry() : entry;"),
    /** A writer overtakes a former writer that has become a reader. */
    WRITER_PASSES_A_FORMER_WRITER(
            Source.RULE,
            "GrantRule FIRST_ONLY = queue -> queue.ahead().isEmpty()",
            "GrantRule FIRST_ONLY = queue -> queue.sharing().containsAll(queue.ahead())"),
    /** The last holder does not receive requests to release the lock. */
    REVOCATION_MISSES_THE_LAST_HOLDER(
            Source.REVOCATION, "request.upTo() >= ticket.revision()", "request.upTo() > ticket.revision()"),
    /** One of several locks is sufficient. */
    FIRST_OF_SEVERAL_IS_ENOUGH(
            Source.ACQUISITION, "if (all.size() == parts.size()) {", "if (parts.indexOf(this) == 0) {"),
    /** A lease is returned although one of its locks was lost while waiting for the others. */
    LOST_LEASE_IS_RETURNED(Source.ACQUISITION, "if (!each.isHeld()) {", "if (false) {"),

    // ---- leading

    /** A latch competes only once. */
    NO_REQUEUE_AFTER_A_TERM(Source.LATCH, "else { candidacy.enter(); }", ""),
    /** A closed latch stays in the queue. */
    CLOSE_DOES_NOT_LEAVE(Source.LATCH, "candidacy.leave();", ""),
    /** A listener learns the end of a term only if it was lost. */
    STEPPING_DOWN_IS_NOT_REPORTED(
            Source.LATCH, "endTerm(term, cause);", "if (cause != LossCause.RELEASED) { endTerm(term, cause); }"),
    /** The end of a term is not reported. */
    END_IS_NOT_TOLD(Source.OWNERSHIP, "onEnd.accept(cause);", ""),
    /** The leadership continues after the end of its task. */
    TASK_THAT_ENDED_KEEPS_LEADING(Source.ELECTION, "var unused = run.term.release();", ""),
    /** The next term begins while the last task still works. */
    NEXT_TERM_DOES_NOT_WAIT_FOR_THE_TASK(
            Source.ELECTION, "if (!run.isTermOver || !run.isTaskOver) {", "if (!run.isTermOver || current != run) {"),
    /** A task that ignores its stop signal keeps its term. */
    HANGING_TASK_KEEPS_ITS_TERM(Source.ELECTION, "if (!run.isTaskOver) {", "if (isLeaving && !run.isTaskOver) {"),
    /** An election competes only once. */
    ELECTION_DOES_NOT_STAND_AGAIN(
            Source.ELECTION, "candidacy.enterAfter(failure == null ? firstDelay : pauses.next());", ""),

    // ---- groups

    /** A member does not join again after its session has expired. */
    MEMBER_JOINS_ONCE(Source.REJOINING, "log.info(\"{} lost its entry, and joins again\", what); join();", ""),
    /** A member that leaves while it joins stays. */
    EARLY_LEAVER_STAYS(
            Source.REJOINING,
            "if (ended) { release(on, tickets == null ? null : tickets.get(0));",
            "if (ended) { release(on, null);"),
    /** Data that changes while a member joins is not written. */
    EARLY_UPDATE_IS_LOST(Source.REJOINING, "write(); onJoined.run();", "onJoined.run();"),
    /** A group keeps its old members when a new session reads it again. */
    GROUP_KEEPS_FORMER_MEMBERS(Source.TICKETS, "created.clear(); revisions.clear(); tickets.clear();", ""),
    /** Members are not in order. */
    MEMBERS_ARE_NOT_IN_ORDER(
            Source.TICKETS, "-1 - Collections.binarySearch(revisions, entry.createRevision())", "tickets.size()"),

    // ---- service discovery

    /** An instance that closes looks like a crashed one. */
    CLOSE_LOOKS_LIKE_A_CRASH(Source.REGISTRATION, "context().openSession() != null;", "false;"),
    /** A caller keeps a closed instance if its watch has skipped the drain. */
    SKIPPED_DRAIN_LOOKS_LIKE_A_CRASH(Source.PEERS, "afterClose || !peer.isConfirmed()", "!peer.isConfirmed()"),
    /** A caller ejects any number of instances. */
    EJECTIONS_HAVE_NO_LIMIT(Source.PEERS, "registered().count() / 2", "registered().count()"),
    /** The limit of ejections is exceeded when other instances leave. */
    EJECTIONS_IGNORE_LEAVERS(Source.PEERS, ".skip(ejectionLimit())", ".skip(Long.MAX_VALUE)"),
    /** A caller uses the entry of a crashed process instead of that of its successor. */
    OLD_REGISTRATION_COUNTS(
            Source.PEERS,
            "registered.put(instance.endpoint(), instance)",
            "registered.putIfAbsent(instance.endpoint(), instance)"),
    /** Callers use instances that are about to leave. */
    DRAINING_INSTANCE_IS_CALLED(Source.PEERS, "!peer.isMissing() && !peer.instance().draining()", "!peer.isMissing()"),
    /** A caller never removes an instance. */
    FORMER_INSTANCES_ARE_CALLED(Source.PEERS, "!peer.isMissing() && !registered.containsKey(peer.endpoint())", "false"),

    // ---- shards

    /** The plan alone determines the owner of a shard. */
    PLAN_MAKES_OWNERS(Source.SHARDS, "keys.owners(index))", "keys.owners(index).child(\"of-\" + self()))"),
    /** An owner keeps a shard that the plan gives to another member. */
    SHARD_IS_NOT_HANDED_OVER(
            Source.SHARDS, "|| view.isAwaited(index))) { leave(shard); }", "|| view.isAwaited(index))) { }"),
    /** Shards stay reserved for members that never return. */
    SHARDS_WAIT_FOR_THE_DEAD(Source.RESERVATIONS, "expired.add(slot.member());", ""),
    /** A planner creates only one plan. */
    PLANNER_STOPS_AFTER_ITS_FIRST_PLAN(Source.PLANNER, "isCommitting = false; if", "if"),
    /** A member does not notice that it has become the planner. */
    NEW_PLANNER_IS_NOT_NOTICED(
            Source.SHARDS,
            "followPlan(); planner.changed(); }",
            "followPlan(); if (served.isEmpty()) { planner.changed(); } }"),
    /** A shard is given to a second member. */
    SHARD_IS_PLANNED_TWICE(Source.BALANCE, "slot.owned().forEach(assigned::set);", ""),
    /** A process that restarts before its old session has ended counts as a further member. */
    RESTARTED_MEMBER_IS_A_STRANGER(
            Source.SUCCESSION,
            "return byName.getOrDefault(name, List.of());",
            "return byName.getOrDefault(name, List.of()).stream()"
                    + ".filter(member -> withoutSlot.containsKey(member.joined())).toList();"),
    /** A shard stays on the instance on which it fails. */
    FAILING_SHARD_STAYS(Source.BALANCE, "handOnDeclined(); setTargets();", "setTargets();"),
    /** The number of shards of an earlier release stays for ever. */
    OLD_NUMBER_OF_SHARDS_STAYS(Source.PLANNER, "return isAbandoned(plan);", "return false;"),

    // ---- scheduled jobs

    /** An instance with an old view of a job overwrites what others have claimed since. */
    CLAIM_OVERWRITES_A_LATER_ONE(Source.JOB_ENTRY, "commit.update(found, value)", "commit.update(key, value)"),
    /** Completed due times are not stored. */
    CLAIMED_DUE_TIME_IS_FORGOTTEN(
            Source.DUE_TIMES, "claimed(record.withOverdue(overdue.subList(1, overdue.size())),", "claimed(record,"),
    /** A clock that was set back determines the next due times. */
    CLOCK_DECIDES_WHAT_HAS_RUN(
            Source.JOB,
            "return now.isAfter(record.decidedUntil()) ? next.resumed(now) : next;",
            "return next.resumed(now);"),
    /** A lost run is repeated although the settings forbid it. */
    LOST_RUN_IS_ALWAYS_REPEATED(
            Source.DUE_TIMES, "settings.repeatLostRuns() && losses <= MAX_REPETITIONS", "losses <= MAX_REPETITIONS"),
    /** The next instance begins while the task still works. */
    TERM_ENDS_BEFORE_THE_TASK(Source.JOB_TERM, "execution = started;", "execution = started; end.complete(null);"),
    /** A claim that arrives after the end of its term counts as a lost run. */
    RUN_THAT_NEVER_BEGAN_IS_LOST(
            Source.JOB_TERM, "job.corrections().neverBegan(runner.token(), claim.requested());", ""),
    /** Only the schedule of the instance that leads counts. */
    SCHEDULE_OF_A_WAITING_INSTANCE_IS_IGNORED(
            Source.DUE_TIMES, "JobRecord next = sweep.finishWaiting();", "JobRecord next = record;"),
    /** A new schedule continues at the last due time of the former one. */
    NEW_SCHEDULE_BEGINS_IN_THE_PAST(
            Source.SWEEP, "this.since = schedule.since(now);", "this.since = record.decidedUntil();"),

    // ---- task queues

    /** A task counts as abandoned while its consumer works. */
    TASK_IS_TAKEN_FROM_ITS_CONSUMER(Source.TASK_BOARD, "filter(consumers::contains)", "filter(consumer -> false)"),
    /** A task is removed when a consumer receives it. */
    TASK_IS_REMOVED_TOO_EARLY(Source.TASK_TAKER, ".create(taken.key(), taken.value())", ""),
    /** A result is stored, but the task stays in the queue. */
    TASK_OUTLIVES_ITS_RESULT(
            Source.TASK_STORE,
            "obsolete.forEach(key -> all.add(",
            "if (changes.isEmpty()) obsolete.forEach(key -> all.add("),
    /** No consumer takes over the tasks of crashed ones. */
    ABANDONED_TASKS_STAY(Source.TASK_BOARD, "filter(consumers::contains)", "filter(consumer -> true)"),
    /** A consumer takes over only the tasks of consumers that its watch has shown. */
    TASK_OF_AN_UNSEEN_CONSUMER_STAYS(
            Source.TASK_BOARD,
            "StoredTask.read(put.entry())",
            "StoredTask.read(put.entry()).filter(task -> batch.initial() || task.consumer().stream().allMatch(name ->"
                    + " tickets.list().contains(name)"
                    + " || batch.changes().stream().anyMatch(other -> other.key().name().equals(name))))"),
    /** A task that arrives after its caller has stopped waiting stays with the context. */
    UNWANTED_TASK_IS_KEPT(
            Source.TAKE_REQUEST,
            "if (result.isDone()) { task.withdraw(); return; }",
            "if (result.isDone()) { return; }"),
    /** A task that may be in the queue is added again. */
    PUT_IS_REPEATED(
            Source.TASK_STORE,
            "Failures.ifOutdated(() -> attempt(attempts - 1))",
            "failure -> Failures.isOutdated(Failures.of(failure))"
                    + " || Failures.of(failure) instanceof io.quorate.OutcomeUnknownException"
                    + " ? attempt(attempts - 1) : CompletableFuture.failedFuture(failure)"),
    /** A full queue accepts another task. */
    FULL_QUEUE_TAKES_A_TASK(
            Source.TASK_STORE,
            "* settings.capacity()) >>> Integer.SIZE",
            "* (settings.capacity() + 1)) >>> Integer.SIZE"),
    /** If the backend does not accept a returned task at once, the task stays with its old consumer. */
    GIVING_A_TASK_BACK_IS_NOT_REPEATED(
            Source.HELD_TASK, "context.schedule(PAUSE, () -> returnToQueue(next));", "settled.complete(null);"),

    // ---- barriers

    /** A round begins although a party has stopped waiting. */
    ARRIVALS_ARE_NOT_GUARDED(Source.BARRIER_PARTY, "tickets.forEach(each -> change.guard(Guard.exists(each)));", ""),
    /** A party stops waiting although the others have entered with it. */
    GIVING_UP_IS_NOT_GUARDED(Source.BARRIER_PARTY, ".guard(Guard.unchanged(mine.queue(), now.roundRevision()))", ""),
    /** A round begins before all parties of the last one have left. */
    ROUNDS_OVERLAP(Source.BARRIER_ROUND, "|| queue.stream().anyMatch(this::has)) {", ") {"),
    /** A party leaves while the others still work. */
    PARTY_LEAVES_ALONE(Source.BARRIER_STATE, "return working.size() <= 1 && last", "return last"),
    /** The others wait for a party that was lost. */
    LOST_PARTY_IS_NOT_NOTICED(
            Source.BARRIER_PARTY, "} else if (!isMyRound || now.isBroken()) {", "} else if (!isMyRound) {"),
    /** A waiting party does not notice that its round has begun. */
    PARTY_MISSES_ITS_ROUND(
            Source.BARRIER_WAIT, "&& Round.parse(put.entry().value()).has(ticket.key())) {", "&& false) {"),
    /** A process that has restarted enters together with the ticket of its old session. */
    RESTARTED_PARTY_COUNTS_TWICE(Source.BARRIER_PARTY, "&& areAlive(now.tickets().subList(0, parties), now)", ""),
    /** A client finds a latch open that was reset. */
    LATCH_IS_READ_FROM_AN_OLD_STATE(Source.LATCH_PARTS, "CachingWatcher.startWithLatest(context,", "context.watch("),
    /** A part counts as counted down although the commit has failed. */
    PART_IS_LOST(Source.LATCH_PARTS, "if (cause == null || Reason.KEY_EXISTS.isReasonOf(cause)) {", "if (true) {"),
    /** A party whose session has expired waits without a new ticket. */
    PARTY_LINES_UP_ONCE(Source.BARRIER_PARTY, "if (late == null) { ticket.request(); }", "if (late == null) {}"),

    // ---- values and ids

    /** An addition overwrites later ones of other clients. */
    SUM_OVERWRITES_A_LATER_ONE(
            Source.VALUE, "new Op.Update(key, value, revision)", "new Op.Update(key, value, Op.ANY_REVISION)"),
    /** An addition with an unknown outcome is repeated. */
    UNCERTAIN_ADDITION_IS_REPEATED(
            Source.ADDITIONS,
            "cause instanceof SessionExpiredException",
            "cause.outcome() != QuorateException.Outcome.DID_NOT_HAPPEN"),
    /** An addition whose commit has failed is confirmed. */
    FAILED_ADDITION_IS_CONFIRMED(
            Source.ADDITIONS, "putBack(batch); } else {", "batch.forEach(this::complete); } else {"),
    /** Additions that arrive during a commit are lost. */
    WAITING_ADDITIONS_ARE_FORGOTTEN(Source.ADDITIONS, "if (!isOver) { beginRound(); }", ""),
    /** Clients add different offsets to the revisions. */
    OFFSET_OF_IDS_IS_NOT_GUARDED(Source.ID_BLOCKS, ".guard(Guard.unchanged(key, agreed.revision()))", ""),
    /** The floor of ids is lost with the generator's entry. */
    FLOOR_OF_IDS_HAS_NO_COPY(Source.ID_BLOCKS, "long copied = blocksOf(foundCopy);", "long copied = stored;"),
    /** A block of ids is used twice. */
    BLOCK_OF_IDS_IS_USED_TWICE(Source.IDS, "next = blocks.remove();", "next = blocks.peekLast();"),

    // ---- configuration and breakers

    /** A watcher reports a commit key by key. */
    TWO_REVISIONS_ARE_MIXED(
            Source.CONFIG,
            "published.setState(read(batch));",
            "for (io.quorate.spi.WatchBatch.Change each : batch.changes()) { ConfigSource source = read("
                    + "new WatchBatch(batch.revision(), batch.initial(), batch.gap(), List.of(each)));"
                    + " runUnlessClosed(() -> selector.offer(source)); }"),
    /** A revision stays refused although the codec works again. */
    REFUSED_REVISION_IS_NOT_TRIED_AGAIN(
            Source.CONFIG_SELECTOR, "nextAttempt.set(attempts.next(), this::evaluate);", ""),
    /** A watcher ends with the session on which it began. */
    WATCHER_ENDS_WITH_ITS_SESSION(
            Source.FEED,
            "if (session.state().isTerminal()) { connect(); } else {",
            "if (session.state().isTerminal()) { } else {"),
    /** A rollback keeps keys that were added later. */
    TAKING_BACK_KEEPS_NEWER_KEYS(
            Source.PUBLISHER, "update.applyTo(base)", "update.applyTo(before.entries().overriddenBy(base))"),
    /** An instance with an old state overwrites a newer one. */
    EPOCH_IS_NOT_GUARDED(Source.STATE_SYNC, "expected.modRevision()", "Op.ANY_REVISION"),
    /** The window of a killed process votes beside that of its successor. */
    DEAD_PREDECESSOR_VOTES(Source.BREAKER_ENTRIES, "&& !isDoubtfulVote", ""),
    /** Every instance gets a permit. */
    PERMITS_ARE_NOT_LIMITED(Source.PERMITS, "return -1;", "return slots + (int) sync.ownShare(1_000, half.epoch());"),
    /** An instance gets a permit for another state. */
    PERMIT_IS_GIVEN_UNDER_ANOTHER_STATE(Source.PERMITS, ".guard(Guard.unchanged(state))", ""),
    /** A probe begins before its permit is confirmed. */
    PROBE_DOES_NOT_WAIT_FOR_ITS_PERMIT(
            Source.PERMITS,
            "if (permit.stage == Stage.FREE && permit.epoch == half.epoch()",
            "if ((permit.stage == Stage.FREE || permit.stage == Stage.REQUESTED) && permit.epoch == half.epoch()"),
    /** An instance does not rejoin the others after a disconnection. */
    BREAKER_STAYS_ALONE(
            Source.STATE_SYNC, "inSync = session.state() == SessionState.CONNECTED;", "inSync = batch.initial();"),
    /** A local decision remains after the next shared state. */
    DECISION_MADE_ALONE_LASTS(
            Source.CIRCUIT,
            "if (otherEpoch || !(seen.circuitState() instanceof CircuitState.Closed)) { local.reset(now); }",
            "");

    /** The sources, each as its module and its path below the package {@code io.quorate}. */
    private static final class Source {
        static final String OWNERSHIP = "recipes/lease/Ownership.java";
        static final String LOCAL_QUEUE = "recipes/lease/LocalQueue.java";
        static final String TRACKER = "recipes/lease/QueueTracker.java";
        static final String ACQUISITION = "recipes/lease/Acquisition.java";
        static final String READ_WRITE = "recipes/lock/ReadWriteRule.java";
        static final String SEMAPHORE = "recipes/lock/SemaphoreRule.java";
        static final String LATCH = "recipes/leader/QueueLeaderLatch.java";
        static final String ELECTION = "recipes/leader/QueueLeaderElection.java";
        static final String JOB = "recipes/job/QueueScheduledJob.java";
        static final String JOB_ENTRY = "recipes/job/JobEntry.java";
        static final String JOB_TERM = "recipes/job/JobTerm.java";
        static final String SWEEP = "recipes/job/Sweep.java";
        static final String DUE_TIMES = "recipes/job/DueTimes.java";
        static final String CONFIG = "recipes/config/LiveConfig.java";
        static final String CONFIG_SELECTOR = "recipes/config/ConfigSelector.java";
        static final String TRY_CHECK = "recipes/lease/TryAcquireCheck.java";
        static final String SETTING = "recipes/lease/SettingWatch.java";
        static final String RULE = "recipes/lease/GrantRule.java";
        static final String REVOCATION = "recipes/lease/Revocation.java";
        static final String PUBLISHER = "recipes/config/Publish.java";
        static final String STATE_SYNC = "recipes/breaker/StateSync.java";
        static final String BREAKER_ENTRIES = "recipes/breaker/BreakerEntries.java";
        static final String PERMITS = "recipes/breaker/Permits.java";
        static final String CIRCUIT = "recipes/breaker/Circuit.java";
        static final String GROUP = "backend-embedded/embedded/session/WatchGroup.java";
        static final String REJOINING = "recipes/recipe/PersistentTicket.java";
        static final String TICKETS = "recipes/recipe/OrderedTickets.java";
        static final String REGISTRATION = "recipes/discovery/GroupRegistration.java";
        static final String PEERS = "recipes/discovery/Peers.java";
        static final String SHARDS = "recipes/shard/PlannedShardOwner.java";
        static final String PLANNER = "recipes/shard/Planner.java";
        static final String RESERVATIONS = "recipes/shard/Reservations.java";
        static final String SUCCESSION = "recipes/shard/Succession.java";
        static final String BALANCE = "recipes/shard/Balance.java";
        static final String TASK_STORE = "recipes/queue/TaskStore.java";
        static final String TASK_TAKER = "recipes/queue/TaskTaker.java";
        static final String TAKE_REQUEST = "recipes/queue/TakeRequest.java";
        static final String TASK_BOARD = "recipes/queue/TaskBoard.java";
        static final String HELD_TASK = "recipes/queue/HeldTask.java";
        static final String LATCH_PARTS = "recipes/barrier/EntryLatch.java";
        static final String BARRIER_WAIT = "recipes/barrier/QuietWait.java";
        static final String BARRIER_PARTY = "recipes/barrier/Party.java";
        static final String BARRIER_ROUND = "recipes/barrier/Round.java";
        static final String BARRIER_STATE = "recipes/barrier/BarrierState.java";
        static final String VALUE = "recipes/value/StoredValue.java";
        static final String ADDITIONS = "recipes/value/Additions.java";
        static final String ID_BLOCKS = "recipes/value/IdBlocks.java";
        static final String IDS = "recipes/value/ReservedIds.java";
        static final String FEED = "recipes/recipe/PersistentWatch.java";
        static final String SESSION_CORE = "backend-embedded/embedded/session/SessionCore.java";
        static final String DELIVERIES = "backend-embedded/embedded/session/WatchDeliveries.java";
    }

    @SuppressWarnings("ImmutableEnumChecker") // A mutation never changes.
    final Mutation mutation;

    RecipeBug(String source, String find, String replace) {
        this.mutation = new Mutation(source.replaceFirst("/", "/src/main/java/io/quorate/"), find, replace);
    }
}
