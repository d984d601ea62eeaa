package io.quorate.cli.connect;

import picocli.CommandLine.ParseResult;

/** The ways in which a subcommand treats a backend or a namespace that no application uses. */
enum Access {
    /** Fails, and creates nothing. */
    EXISTING,
    /** Warns, creates nothing, and runs on, because an application may start later. */
    WATCHING,
    /** Writes the first data of a backend. */
    CREATING,
    /** Like {@link #CREATING}, but leaves no data, and often runs under cron. */
    HOLDING;

    static Access of(ParseResult subcommand) {
        return switch (subcommand.commandSpec().qualifiedName()) {
            case "quorate lock", "quorate lead" -> HOLDING;
            case "quorate inspect", "quorate config watch" -> WATCHING;
            case "quorate restore" -> subcommand.hasMatchedOption("--cancel") ? EXISTING : CREATING;
            case "quorate config apply", "quorate config publish" -> CREATING;
            default -> EXISTING;
        };
    }

    boolean creates() {
        return this == CREATING || this == HOLDING;
    }
}
