package io.quorate.spring.internal.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A generated request of {@link JpaDifferentialTest}. */
record JpaRequest(boolean openInView, List<Step> steps) {

    enum Action {
        FIND,
        QUERY,
        READ_TAGS,
        CHANGE,
        CHANGE_EMBEDDED,
        ADD_TAG,
        ADD_LINE,
        REMOVE_LINE,
        PERSIST,
        REMOVE,
        REFRESH,
        FLUSH,
        RIVAL_CHANGES,
        RIVAL_ADDS_TAG,

        // These have a body.
        TRANSACTION,
        LOCK_BY_HAND,
        LOCKED,
        LOCKED_TRANSACTION,
        LOCKED_NEW_TRANSACTION
    }

    /** Acts on a row. For a lock, the id is its name. */
    record Step(Action action, Class<? extends JpaRows.Row> type, int id, List<Step> body) {
        @Override
        public String toString() {
            return action + " " + (body.isEmpty() ? type.getSimpleName() + id : id + " " + body);
        }
    }

    private static final int MAX_DEPTH = 3;

    /** Each request prefers one row, so that its steps meet. */
    static JpaRequest generate(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Generator generator = new Generator(random, anyType(random));
        return new JpaRequest(random.nextInt(3) > 0, generator.steps(0, false));
    }

    private static Class<? extends JpaRows.Row> anyType(SplittableRandom random) {
        return switch (random.nextInt(6)) {
            case 0 -> JpaRows.Ledger.class;
            case 1 -> JpaRows.Line.class;
            case 2 -> JpaRows.Bonus.class;
            default -> JpaRows.Wallet.class;
        };
    }

    private record Generator(SplittableRandom random, Class<? extends JpaRows.Row> favourite) {
        private static final List<Action> ALL = List.of(Action.values());
        private static final List<Action> BLOCKS = ALL.subList(ALL.indexOf(Action.TRANSACTION), ALL.size());
        private static final List<Action> SIMPLE = ALL.subList(0, ALL.indexOf(Action.TRANSACTION));
        private static final List<Action> FREQUENT = List.of(Action.FIND, Action.CHANGE, Action.RIVAL_CHANGES);
        private static final List<Action> NEED_TRANSACTION =
                List.of(Action.PERSIST, Action.REMOVE, Action.REFRESH, Action.FLUSH);

        List<Step> steps(int depth, boolean inTransaction) {
            List<Step> steps = new ArrayList<>();
            for (int count = 2 + random.nextInt(4); steps.size() < count; ) {
                boolean isBlock = depth < MAX_DEPTH && random.nextInt(2 + 2 * depth) == 0;
                Action action = anyOf(isBlock ? BLOCKS : random.nextInt(3) == 0 ? FREQUENT : SIMPLE);
                if (inTransaction || !NEED_TRANSACTION.contains(action)) {
                    boolean begins = action != Action.LOCKED && action != Action.LOCK_BY_HAND;
                    steps.add(new Step(
                            action,
                            random.nextInt(4) == 0 ? anyType(random) : favourite,
                            isBlock ? random.nextInt(2) : random.nextInt(4) == 0 ? 2 + random.nextInt(2) : 1,
                            isBlock ? steps(depth + 1, inTransaction || begins) : List.of()));
                }
            }
            return steps;
        }

        private Action anyOf(List<Action> actions) {
            return actions.get(random.nextInt(actions.size()));
        }
    }
}
