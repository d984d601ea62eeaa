package io.quorate.linearizability;

import io.quorate.linearizability.testing.Operation;
import io.quorate.linearizability.testing.OperationHistory;
import io.quorate.linearizability.testing.Outcome;
import io.quorate.linearizability.testing.Outcome.Returned;
import io.quorate.linearizability.testing.VersionedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Random histories of at most seven operations, about half of them wrong: correct ones, some of which are spoilt
 * without a plan.
 */
final class SmallHistories {

    private static final double LOST_REPLIES = 0.2;

    private SmallHistories() {}

    static OperationHistory<VersionedStore.Input, VersionedStore.Output> register(Random random) {
        return spoil(random, new StoreWorkload(random, "k").registers(size(random), 3, LOST_REPLIES));
    }

    static OperationHistory<VersionedStore.Input, VersionedStore.Output> transactions(Random random) {
        return spoil(random, new StoreWorkload(random, "a", "b").transactions(size(random), 3, LOST_REPLIES));
    }

    private static int size(Random random) {
        return 3 + random.nextInt(5);
    }

    private static <I, O> OperationHistory<I, O> spoil(Random random, OperationHistory<I, O> history) {
        List<Operation<I, O>> operations = new ArrayList<>(history.operations());
        for (int times = random.nextInt(6); times > 0; times--) {
            int i = random.nextInt(operations.size());
            int j = random.nextInt(operations.size());
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> swapOutputs(operations, i, j);
                case 3, 4 -> operations.set(i, shift(operations.get(i), random.nextInt(15) - 7));
                case 5, 6 -> operations.remove(operations.size() > 1 ? i : 0);
                default -> operations.set(i, forget(operations.get(i)));
            }
            if (operations.isEmpty()) {
                break;
            }
        }
        return OperationHistory.of(operations);
    }

    private static <I, O> void swapOutputs(List<Operation<I, O>> operations, int i, int j) {
        Operation<I, O> one = operations.get(i);
        Operation<I, O> other = operations.get(j);
        if (one.outcome() instanceof Returned && other.outcome() instanceof Returned) {
            operations.set(i, end(one, one.returnTime(), other.outcome()));
            operations.set(j, end(other, other.returnTime(), one.outcome()));
        }
    }

    private static <I, O> Operation<I, O> shift(Operation<I, O> operation, int by) {
        long end = operation.returnTime() == Operation.NEVER ? Operation.NEVER : operation.returnTime() + by;
        return new Operation<>(
                operation.client(), operation.callTime() + by, end, operation.input(), operation.outcome());
    }

    private static <I, O> Operation<I, O> forget(Operation<I, O> operation) {
        return end(operation, Operation.NEVER, new Outcome.Unknown<>());
    }

    private static <I, O> Operation<I, O> end(Operation<I, O> operation, long returnTime, Outcome<O> outcome) {
        return new Operation<>(operation.client(), operation.callTime(), returnTime, operation.input(), outcome);
    }
}
