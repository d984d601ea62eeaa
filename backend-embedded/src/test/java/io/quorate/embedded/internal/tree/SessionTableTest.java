package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A session keeps exactly the answers that its client has not acknowledged, and the digest follows them. */
class SessionTableTest {

    private static final List<Result> RESULTS = List.of(
            Result.Done.INSTANCE,
            new Result.Dequeued(true),
            new Result.Created(List.of("/q/ticket")),
            new Result.Failed(Result.Reason.NOT_EMPTY, 1));

    @Test
    void answersStayUntilTheyAreAcknowledged() {
        SessionTable table = new SessionTable();
        SessionRecord session =
                new SessionRecord(1, new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1_000, "t", 1), 0);
        table.add(session);
        List<ValidationResult.Answer> answers = new ArrayList<>();
        Random random = new Random(1);
        int acknowledged = 0;
        for (int operation = 1; operation <= 1_000; operation++) {
            // The client acknowledges more and more rarely, so that the buffers grow after they have wrapped around.
            if (random.nextInt(1 + operation / 20) == 0) {
                acknowledged += random.nextInt(operation - acknowledged);
            }
            ValidationResult.Answer answer =
                    new ValidationResult.Answer(7L * operation, RESULTS.get(random.nextInt(RESULTS.size())));
            answers.add(answer);
            table.remember(session, operation, acknowledged, answer.index(), answer.result());

            assertThat(session.answer(acknowledged)).isEmpty();
            for (int kept = acknowledged + 1; kept <= operation; kept++) {
                assertThat(session.answer(kept)).contains(answers.get(kept - 1));
            }
            assertThat(session.answer(operation + 1)).isEmpty();
            assertThat(table.digest()).isEqualTo(Digest.session(session));
        }
        table.remove(session);
        assertThat(table.digest()).isZero();
    }
}
