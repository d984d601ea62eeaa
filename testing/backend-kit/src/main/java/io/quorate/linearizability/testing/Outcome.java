package io.quorate.linearizability.testing;

import io.quorate.ForAuthors;

/**
 * The outcome of one operation, as far as the client knows it.
 *
 * <p>The three cases differ in what a checker may conclude, and mixing them up is the usual way to obtain a checker
 * that raises false alarms or misses violations: a timeout is {@link Unknown}, never {@link Failed}; a refusal that
 * shows something about the object ("the key exists") is an output like any other and thus {@link Returned}.
 *
 * @param <O> the output of an operation
 */
@ForAuthors
public sealed interface Outcome<O> {

    /**
     * The operation took effect between its call and its return and answered with {@code output}.
     *
     * @param output what the object answered
     */
    record Returned<O>(O output) implements Outcome<O> {
        @Override
        public String toString() {
            return "-> " + output;
        }
    }

    /** Unknown: the operation took effect once at some time after its call, takes effect later, or never does. */
    record Unknown<O>() implements Outcome<O> {
        @Override
        public String toString() {
            return "unknown";
        }
    }

    /** The operation certainly had no effect and shows nothing about the object, as a request that was never sent. */
    record Failed<O>() implements Outcome<O> {
        @Override
        public String toString() {
            return "failed";
        }
    }
}
