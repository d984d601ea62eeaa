package io.quorate.embedded.directories;

import static io.quorate.embedded.directories.Ledger.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.AlertKind;
import io.quorate.embedded.ClusterRecovery;
import io.quorate.embedded.DataDirectoryException;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberStatus;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An operator with an ensemble in one process. After a refused start, the operator does what the message says. Each
 * procedure ends with an open ensemble in which all members vote, and checks its data.
 */
final class OneProcess implements AutoCloseable {

    private static final Pattern ASK_FOR = Pattern.compile("ask for (\\d)");
    private static final int MAX_REFUSALS = 3;

    private final Path root;
    private final Path directory;
    private final Ledger ledger;
    private final NavigableSet<Integer> members = new TreeSet<>();

    /** The members whose directories have all data. */
    private final Set<Integer> intact = new TreeSet<>();

    private @Nullable EmbeddedEnsemble ensemble;
    private int movedAway;

    OneProcess(Path root) {
        this.root = root;
        this.directory = root.resolve("data");
        this.ledger = new Ledger(root);
    }

    List<Integer> members() {
        return List.copyOf(members);
    }

    void begin(int size) throws InterruptedException {
        IntStream.rangeClosed(1, size).forEach(members::add);
        intact.addAll(members);
        reopenWith(size);
    }

    /** Opens the ensemble with any number of members, and follows each refusal. */
    void reopenWith(int size) throws InterruptedException {
        close();
        int next = size;
        for (int refusals = 0; ensemble == null; refusals++) {
            try {
                ensemble = EmbeddedEnsemble.of(EnsembleOptions.builder(next)
                                .directory(directory)
                                .electionTimeout(SeparateMembers.ELECTION_TIMEOUT)
                                .build())
                        .start();
            } catch (DataDirectoryException refusal) {
                assertThat(refusals).as("the way out has failed: %s", refusal).isLessThan(MAX_REFUSALS);
                next = follow(String.valueOf(refusal.getMessage()));
            }
        }
        if (next < members.last()) {
            // A majority has started without the others.
            ledger.use(ensemble.backend());
            intact.retainAll(members.headSet(next, true));
            reopenWith(members.last());
        } else {
            settle();
        }
    }

    /** Does what a refusal advises, and returns the number of members for the next start. */
    private int follow(String refusal) {
        Matcher askFor = ASK_FOR.matcher(refusal);
        if (askFor.find()) {
            return Integer.parseInt(askFor.group(1));
        }
        assertThat(refusal).as("the way out").contains("quorate recover");
        assertThat(intact).as("the members with data, at %s", refusal).hasSizeLessThanOrEqualTo(members.size() / 2);
        recover();
        return members.last();
    }

    /**
     * Moves the directories of some members away, and leaves the ensemble closed. At least one member must remain.
     *
     * @param withNotes whether the files beside those directories go too, as with {@code rm -r *-2}
     */
    void lose(List<Integer> ids, boolean withNotes) throws IOException {
        close();
        for (int id : ids) {
            Files.move(directory.resolve("member-" + id), root.resolve("lost-" + ++movedAway));
            if (withNotes) {
                Files.deleteIfExists(directory.resolve("started-" + id));
            }
            intact.remove(id);
        }
    }

    /** Recovers the directory, and leaves the ensemble closed. */
    void recover() {
        close();
        try (ClusterRecovery recovery = ClusterRecovery.open(directory)) {
            recovery.complete();
            // The most recent data may continue under the id of a member that had been removed.
            members.add(recovery.member());
            intact.clear();
            intact.add(recovery.member());
        }
    }

    void addMember() throws InterruptedException {
        members.add(open().addMember(LIMIT));
        settle();
    }

    void removeMember(int id) throws InterruptedException {
        open().removeMember(id, LIMIT);
        members.remove(id);
        intact.remove(id);
        settle();
    }

    /** Starts a member of a named cluster on the directory, and recovers it first if the member asks for that. */
    void convertToMember(int id) throws IOException, InterruptedException {
        close();
        MemberOptions options = SeparateMembers.options(id, SeparateMembers.addresses(members.last()), directory)
                .build();
        try (EnsembleMember member = EnsembleMember.of(options).start()) {
            ledger.use(member.backend());
        } catch (DataDirectoryException refusal) {
            assertThat(refusal).hasMessageContaining("quorate recover");
            recover();
            try (EnsembleMember member = EnsembleMember.of(options).start()) {
                ledger.use(member.backend());
            }
        }
    }

    private void settle() throws InterruptedException {
        ledger.use(open().backend());
        try (Backend backend = open().backend()) {
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
                assertThat(backend.describe().join().failuresTolerated()).hasValue((members.size() - 1) / 2);
                assertThat(members).as("%s", open().status()).allMatch(this::hasAllDataAndVotes);
            });
        }
        intact.addAll(members);
    }

    private boolean hasAllDataAndVotes(int id) {
        List<MemberStatus> all = open().status();
        return all.stream()
                .filter(status -> status.id() == id)
                .anyMatch(status ->
                        Set.of(Role.LEADER, Role.FOLLOWER, Role.STANDALONE).contains(status.role())
                                && !status.alerts().containsKey(AlertKind.NO_VOTE)
                                && all.stream().allMatch(other -> other.applied() <= status.applied()));
    }

    private EmbeddedEnsemble open() {
        return requireNonNull(ensemble, "the ensemble is closed");
    }

    @Override
    public void close() {
        if (ensemble != null) {
            ensemble.close();
        }
        ensemble = null;
    }
}
