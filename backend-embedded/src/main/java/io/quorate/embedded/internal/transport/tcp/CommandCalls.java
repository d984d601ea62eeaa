package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.wire.Handshake;
import java.io.IOException;
import java.time.Duration;

/** Sends commands to the ports of members. It needs no open port of its own. Thread-safe. */
public final class CommandCalls {

    private final Dialer dialer;

    /** Creates the calls of a process that has the settings of a member. */
    public CommandCalls(TcpSettings settings) {
        this(new Dialer(
                settings,
                new Handshake(
                        settings.self(settings.bootstrapStatus()),
                        settings.security().key(),
                        settings.random()),
                new ConnectionFailures(),
                address -> {}));
    }

    CommandCalls(Dialer dialer) {
        this.dialer = dialer;
    }

    /**
     * Lets a member carry out a command, and waits for its answer.
     *
     * @throws IOException if the member cannot be reached, or one of the two refuses the other, or there is no answer
     *     in time
     */
    public String ask(int member, String command, Duration timeout) throws IOException {
        return dialer.ask(member, command, timeout);
    }
}
