package io.quorate.cli.output;

/** The exit statuses that all subcommands share. They leave the small numbers to a command that runs under a lock. */
public final class ExitStatus {

    /** The exit status if the lock was lost, or was about to be, before the command was seen to end. */
    public static final int LOST = 123;

    /** The exit status if the lock was not free in time. */
    public static final int NOT_ACQUIRED = 124;

    /** The exit status of wrong usage and of failures of this program, as that of {@code timeout}. */
    public static final int FAILED = 125;

    /** The exit status if the command to run was not found, as that of a shell. */
    public static final int NOT_FOUND = 127;

    private ExitStatus() {}
}
