package io.quorate.config.internal.storage;

import io.quorate.config.RequestCounts;
import io.quorate.recipe.Fields;
import java.util.Optional;

/**
 * The answer of an instance when a rollout asks for its {@link RequestCounts}. It is a part of the instance's status.
 *
 * @param round the question, which is the value of the rollout's entry; empty if there is none
 * @param revision the revision that the instance ran then; -1 if it had none, or was changing it
 * @param total all requests since the instance started
 * @param before its last requests before the change or the rollout
 */
public record RequestReport(String round, long revision, Tally total, Tally before) {

    /** Shows only that the instance counts its requests. */
    public static final RequestReport IDLE = new RequestReport("", -1, Tally.NONE, Tally.NONE);

    void addTo(Fields fields) {
        fields.put("counts.round", round);
        if (!round.isEmpty()) {
            fields.put("counts.revision", revision)
                    .put("counts.requests", total.requests())
                    .put("counts.errors", total.errors())
                    .put("counts.requests-before", before.requests())
                    .put("counts.errors-before", before.errors());
        }
    }

    /** Reads the report in a status; empty if the instance counts no requests. */
    public static Optional<RequestReport> of(Fields fields) {
        return fields.find("counts.round")
                .map(round -> new RequestReport(
                        round,
                        fields.number("counts.revision"),
                        new Tally(fields.number("counts.requests"), fields.number("counts.errors")),
                        new Tally(fields.number("counts.requests-before"), fields.number("counts.errors-before"))));
    }
}
