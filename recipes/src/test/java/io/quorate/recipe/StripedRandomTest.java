package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StripedRandomTest {

    @Test
    void sameSeedGivesTheSameNumbersOnAnyThread() throws InterruptedException {
        List<Long> expected = drawnByANewThread(new StripedRandom(7));

        for (int thread = 0; thread < 4; thread++) {
            assertThat(drawnByANewThread(new StripedRandom(7))).isEqualTo(expected);
        }
    }

    @Test
    void threadsOfOneGeneratorGetDifferentNumbers() throws InterruptedException {
        StripedRandom random = new StripedRandom(0);

        assertThat(drawnByANewThread(random)).doesNotContainAnyElementsOf(drawnByANewThread(random));
    }

    private static List<Long> drawnByANewThread(StripedRandom random) throws InterruptedException {
        List<Long> numbers = new ArrayList<>();
        Thread thread = new Thread(() -> numbers.addAll(List.of(random.next(), random.next(), random.next())));
        thread.start();
        thread.join();
        return numbers;
    }
}
