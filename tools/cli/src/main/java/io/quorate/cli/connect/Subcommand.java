package io.quorate.cli.connect;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The base of all subcommands. Picocli sets its fields, and then calls the subcommand on the main thread. */
@SuppressWarnings("NullAway.Init")
public abstract class Subcommand {

    @ParentCommand
    protected Invocation parent;

    @Spec
    protected CommandSpec spec;

    /** A subcommand such as {@code quorate job}, whose annotated methods are its own subcommands. */
    public abstract static class Group extends Subcommand implements Runnable {

        @Override
        public final void run() {
            throw Invocation.withoutSubcommand(spec);
        }
    }
}
