package io.quorate.cli.connect;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that name the operator and the reason of a change, for the audit log. */
public final class Operator {

    @Option(
            names = "--operator",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            defaultValue = "${env:SUDO_USER:-${sys:user.name}}",
            description = "Your name, for the audit log and a configuration's history. The default is your login.")
    private String name = "";

    @Option(
            names = "--reason",
            scope = ScopeType.INHERIT,
            paramLabel = "TEXT",
            description = "Why you make this change, for the audit log and a configuration's history.")
    private String reason = "";

    public String name() {
        if (name.isBlank()) {
            throw new IllegalArgumentException("give your name with --operator");
        }
        return name;
    }

    /** Returns the reason; empty if none was given. */
    public String reason() {
        return reason;
    }

    /** Returns the reason of a change that lasts until an operator ends it. */
    public String requiredReason() {
        if (reason.isBlank()) {
            throw new IllegalArgumentException(
                    "say why with --reason TEXT, so that others know when they may end this");
        }
        return reason;
    }
}
