package io.quorate.config;

import io.quorate.QuorateException;
import io.quorate.internal.Printable;
import java.util.List;

/**
 * Thrown when a configuration cannot be used or changed as requested. For example, its entries cannot be decoded or are
 * damaged, or the history no longer has the requested revision. The message and the {@link #problems()} never contain
 * secrets.
 */
public final class InvalidConfigException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    /**
     * Creates an exception that lists everything that is wrong.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public InvalidConfigException(List<String> problems) {
        super(Outcome.DID_NOT_HAPPEN, "invalid configuration: " + String.join("; ", problems), null);
        if (problems.isEmpty()) {
            throw new IllegalArgumentException("an InvalidConfigException needs at least one problem");
        }
        this.problems = problems.stream().map(Printable::printable).toList();
    }

    /** Creates an exception with a single problem. */
    public InvalidConfigException(String problem) {
        this(List.of(problem));
    }

    /** Returns one message for each problem. */
    public List<String> problems() {
        return problems;
    }
}
