package io.quorate.embedded.directories;

import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays sequences of what operators do to an ensemble in one process. No acknowledged write may vanish, and no token
 * may fall. Each refusal must name a way out that works, and none may advise a recovery while a majority has its data.
 */
@Gate
final class OneProcessExplorerTest {

    private static final int STEPS = 8;

    @AutoClose
    private final OneProcess operator;

    OneProcessExplorerTest(@TempDir Path root) {
        operator = new OneProcess(root);
    }

    static LongStream seeds() {
        return Seeds.stream(40);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void generatedSequenceKeepsTheRules(long seed) throws IOException, InterruptedException {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        operator.begin(1 + 2 * random.nextInt(3));
        for (int step = 0; step < STEPS; step++) {
            List<Integer> members = new ArrayList<>(operator.members());
            int size = random.nextBoolean() ? Collections.max(members) : 1 + 2 * random.nextInt(3);
            Collections.shuffle(members, random);
            switch (random.nextInt(5)) {
                case 0 -> operator.reopenWith(size);
                case 1 -> {
                    operator.recover();
                    operator.reopenWith(size);
                }
                case 2 -> {
                    operator.lose(members.subList(0, random.nextInt(members.size())), random.nextBoolean());
                    operator.reopenWith(size);
                }
                default -> {
                    if (members.size() > random.nextInt(1, 5)) {
                        operator.removeMember(members.get(0));
                    } else {
                        operator.addMember();
                    }
                }
            }
        }
    }

    @Test
    void membersThatLoseTheirNotesTooBeginNoSecondCluster() throws IOException, InterruptedException {
        operator.begin(3);
        // The empty members do not win each election.
        for (int round = 0; round < Seeds.count(80); round++) {
            operator.lose(List.of(2, 3), true);
            operator.reopenWith(3);
        }
    }

    @Test
    void recoveredDirectoryFitsMember1() throws IOException, InterruptedException {
        operator.begin(3);
        operator.lose(List.of(2), false);
        operator.recover();

        operator.convertToMember(1);
    }

    @Test
    void directoryThatHasRunSinceItsRecoveryFitsMember1() throws IOException, InterruptedException {
        operator.begin(3);
        operator.recover();
        operator.reopenWith(3);

        operator.convertToMember(1);
    }

    @Test
    void grownEnsembleNamesAWayOutOfEachRefusal() throws IOException, InterruptedException {
        operator.begin(1);
        operator.addMember();
        operator.addMember();

        operator.reopenWith(1);
        operator.lose(List.of(2, 3), false);
        operator.reopenWith(5);
        operator.removeMember(1);
        operator.lose(List.of(2), false);
        operator.reopenWith(3);
    }
}
