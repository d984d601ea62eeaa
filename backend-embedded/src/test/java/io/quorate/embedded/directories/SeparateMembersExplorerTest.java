package io.quorate.embedded.directories;

import io.quorate.embedded.directories.FileAdvice.Damage;
import io.quorate.embedded.directories.SeparateMembers.Machine;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays sequences of what operators do to members on separate machines. No acknowledged write may vanish unless a
 * restore announces that, no token may fall, and two clusters must never serve. Each member that cannot take part must
 * name a way out that works.
 *
 * <p>Two dangers remain, and the guides name them: an old copy of the only surviving directory, and enough machines of
 * a lost cluster to form its quorum. The sequences avoid both. A seed fixes the procedures, but not the threads'
 * timing.
 */
@Gate
final class SeparateMembersExplorerTest {

    private static final int STEPS = 6;
    private static final List<Damage> DAMAGES = List.of(Damage.values());

    private final Random random = new Random(1);

    @AutoClose
    private final SeparateMembers operator;

    SeparateMembersExplorerTest(@TempDir Path root) throws IOException {
        operator = new SeparateMembers(root, random);
    }

    static LongStream seeds() {
        return Seeds.stream(16);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void generatedSequenceKeepsTheRules(long seed) throws IOException, InterruptedException {
        // The waits draw from the operator's source, so the procedures need their own.
        Random procedures = new Random(seed * 0x9E3779B97F4A7C15L);
        random.setSeed(seed);
        operator.begin(procedures.nextInt(4) == 0 ? 1 : 3, procedures.nextInt(3));
        for (int step = 0; step < STEPS; step++) {
            List<Integer> members = operator.members().stream().sorted().toList();
            int id = members.get(procedures.nextInt(members.size()));
            switch (procedures.nextInt(8)) {
                case 0 -> operator.restartAll();
                case 1 -> replace(id, members.size());
                case 2 -> operator.bringBackOutdated(operator.recoverFrom(id, procedures.nextBoolean()));
                case 3 -> rebuild(id);
                case 4 -> operator.repair(id, DAMAGES.get(procedures.nextInt(DAMAGES.size())));
                default -> {
                    if (members.size() > procedures.nextInt(2, SeparateMembers.MOST_MEMBERS)) {
                        operator.removeMember(id);
                    } else {
                        operator.addMember();
                    }
                }
            }
        }
    }

    private void replace(int id, int size) throws InterruptedException {
        if (size >= 3) {
            operator.bringBackReplaced(operator.replaceMachine(id));
        }
    }

    private void rebuild(int returning) throws IOException, InterruptedException {
        List<Machine> lost = operator.rebuildFromABackup();
        for (Machine old : lost) {
            if (old.id() == returning && returning <= 3 && lost.size() > 1) {
                operator.bringBackOfOtherCluster(old);
            }
        }
    }

    @Test
    void machineOfALostClusterOverwritesNothing() throws IOException, InterruptedException {
        operator.begin(3, 0);
        // Each restart gives the old cluster a later epoch, with which its machine would win an election.
        for (int restart = 0; restart < 3; restart++) {
            operator.restartAll();
        }

        rebuild(1);
    }

    @Test
    void recoveryOfALostClusterHaltsNoMemberOfTheNewOne() throws IOException, InterruptedException {
        operator.begin(3, 0);
        operator.recoverFrom(3, true);

        rebuild(3);
    }

    @Test
    void alertOfTwoClustersEndsWithTheOldMachine() throws IOException, InterruptedException {
        operator.begin(3, 0);
        operator.recoverFrom(3, false);

        operator.bringBackBesideMember1(operator.rebuildFromABackup().get(0));
    }

    @Test
    void oneOldMachineWithTheWantedDataReplacesTheNewCluster() throws IOException, InterruptedException {
        operator.begin(3, 0);
        // Each of the three members checks the data with one more write before the machines are lost.
        long wanted = operator.lastWrite() + 3;

        operator.returnTo(operator.rebuildFromABackup().get(1), wanted);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void adviceAboutEachMissingOrDamagedFileWorks(int size) throws IOException, InterruptedException {
        operator.begin(size, 0);
        int id = Math.min(2, size);
        for (int recoveries = 0; recoveries < 2; recoveries++) {
            for (Damage damage : Damage.values()) {
                operator.repair(id, damage);
            }
            operator.recoverFrom(1, true);
        }
    }

    @Test
    void removedMachinesFromBeforeARecoveryHalt() throws InterruptedException {
        operator.begin(3, 0);

        operator.bringBackOutdated(operator.recoverFrom(3, false));
    }

    @Test
    void removedMachinesHaltIfOnlyTheirLogNamesTheSurvivor() throws InterruptedException {
        operator.begin(3, 0);
        operator.addMember();

        operator.bringBackOutdated(operator.recoverFrom(4, false));
    }

    @Test
    void firstMemberOfAGrownClusterCanBeReplaced() throws InterruptedException {
        operator.begin(1, 0);
        operator.addMember();
        operator.addMember();

        operator.replaceMachine(1);
    }

    @Full
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void interruptedFirstStartEndsInOneCluster(long seed) throws InterruptedException {
        random.setSeed(seed * 0x9E3779B97F4A7C15L);

        operator.begin(random.nextInt(2, 6), random.nextInt(1, 5));
        operator.restartAll();
    }
}
