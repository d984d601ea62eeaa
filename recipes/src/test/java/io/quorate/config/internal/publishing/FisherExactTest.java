package io.quorate.config.internal.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.config.internal.storage.Tally;
import java.math.BigInteger;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FisherExactTest {

    @Test
    void ladyWhoTastesAllCupsRightHasOneChanceInSeventy() {
        assertThat(FisherExact.pValue(new Tally(4, 4), new Tally(4, 0))).isCloseTo(1.0 / 70, within(1e-12));
    }

    @Test
    void agreesWithTheSumOfBinomialCoefficients() {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            int n = random.nextInt(60);
            int m = random.nextInt(60);
            int a = random.nextInt(n + 1);
            int b = random.nextInt(m + 1);
            BigInteger tail = BigInteger.ZERO;
            for (int k = a; k <= Math.min(n, a + b); k++) {
                tail = tail.add(choose(n, k).multiply(choose(m, a + b - k)));
            }

            assertThat(FisherExact.pValue(new Tally(n, a), new Tally(m, b)))
                    .as("%d of %d against %d of %d", a, n, b, m)
                    .isCloseTo(tail.doubleValue() / choose(n + m, a + b).doubleValue(), within(1e-9));
        }
    }

    @Test
    void equalRatesOfBillionsOfRequestsAreNoSurprise() {
        Tally huge = new Tally(4_000_000_000L, 200_000_000);

        assertThat(FisherExact.pValue(huge, huge)).isCloseTo(0.5, within(1e-3));
    }

    private static BigInteger choose(int n, int k) {
        BigInteger result = BigInteger.ONE;
        for (int i = 0; i < k; i++) {
            result = result.multiply(BigInteger.valueOf(n - i)).divide(BigInteger.valueOf(i + 1));
        }
        return result;
    }
}
