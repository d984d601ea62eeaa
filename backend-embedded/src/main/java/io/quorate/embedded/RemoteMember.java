package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.tcp.CommandCalls;
import io.quorate.embedded.internal.transport.tcp.TcpSettings;
import io.quorate.spi.BackendView;
import io.quorate.spi.kit.ViewText;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Shows and changes the members of a running ensemble from another process, such as a script.
 *
 * <p>It connects like a member, with the configuration of one. It asks that member first, and then the others. Each
 * call opens a connection and closes it. If the configuration has the identity of the member that is added, the
 * ensemble records that. Thread-safe.
 */
@Incubating
public final class RemoteMember {

    private static final int MAX_TEXT = 256;

    private final MemberOptions config;

    /** The lines that follow the command of a change. */
    private final String operator;

    private RemoteMember(MemberOptions config, String operator) {
        this.config = config;
        this.operator = operator;
    }

    /**
     * Returns a remote control of the ensemble to which a member with this configuration belongs. Nothing is opened
     * before the first call.
     */
    public static RemoteMember of(MemberOptions config) {
        return new RemoteMember(config, "");
    }

    /** Returns a remote control whose changes the audit log of the root namespace records with this name and reason. */
    public RemoteMember asOperator(String name, String reason) {
        return new RemoteMember(config, "\n" + printable(name, MAX_TEXT) + "\n" + printable(reason, MAX_TEXT));
    }

    /**
     * Returns all members as the first one that answers sees them. This needs no quorum.
     *
     * @throws IllegalStateException if that member refuses the question
     * @throws BackendUnavailableException if no member can be asked
     */
    public BackendView describe() {
        String answer = ask(MemberCommands.DESCRIBE, 0, Duration.ZERO);
        return ViewText.parse(answer)
                .orElseThrow(() -> new IllegalStateException(printable("the member sent no description: " + answer)));
    }

    /**
     * Adds a member as {@link EnsembleMember#addMember} does, and waits until it votes.
     *
     * @throws IllegalStateException with the reason if the ensemble refuses the change, or it is not complete in time
     * @throws BackendUnavailableException if no member can be asked
     */
    public void addMember(int id, String address, Duration timeout) {
        change(command("add", id, address, timeout), 0, timeout);
    }

    /**
     * Adds an observer as {@link EnsembleMember#addObserver} does, and waits until the ensemble has recorded this.
     *
     * @throws IllegalStateException with the reason if the ensemble refuses the change, or it is not complete in time
     * @throws BackendUnavailableException if no member can be asked
     */
    public void addObserver(int id, String address, Duration timeout) {
        change(command("observe", id, address, timeout), 0, timeout);
    }

    /**
     * Removes a member as {@link EnsembleMember#removeMember} does, and waits until the others have recorded this.
     *
     * @throws IllegalStateException with the reason if the ensemble refuses the change, or it is not complete in time
     * @throws BackendUnavailableException if no other member can be asked
     */
    public void removeMember(int id, Duration timeout) {
        change(command("remove", id, "", timeout), id, timeout);
    }

    /** Adds the identity if this configuration has it: the member that is asked may have read an older file. */
    private String command(String action, int id, String address, Duration timeout) {
        String identity = config.security() instanceof MemberSecurity.MutualTls tls && !address.isEmpty()
                ? tls.principals().getOrDefault(id, "")
                : "";
        return action + " " + id + " " + address + " " + timeout.toMillis() + " " + identity;
    }

    private void change(String command, int except, Duration timeout) {
        String refusal = ask(command + operator, except, timeout);
        if (!refusal.isEmpty()) {
            throw new IllegalStateException(refusal);
        }
    }

    // Asks the configuration's own member first. A member cannot remove itself, so a removal skips it (except).
    private String ask(String command, int except, Duration timeout) {
        CommandCalls calls = new CommandCalls(settings());
        List<Integer> members = new ArrayList<>(new TreeSet<>(config.members().keySet()));
        members.sort(Comparator.comparing(id -> id != config.id()));
        members.removeIf(id -> id == except);
        List<String> failures = new ArrayList<>();
        for (int member : members) {
            try {
                return calls.ask(member, command, timeout);
            } catch (IOException e) {
                failures.add("member " + member + ": " + e.getMessage());
            }
        }
        throw new BackendUnavailableException("no member could be asked; " + String.join("; ", failures), null);
    }

    private TcpSettings settings() {
        SecureRandom random = new SecureRandom();
        PeerTrust trust = new PeerTrust(config, random, Environment.PLAIN.wallMillis(config.id()));
        trust.open();
        AddressBook addresses = new AddressBook(config.addresses());
        // Claim no list of members, so that the handshake succeeds even if the configuration names the new one.
        addresses.beginWith(List.of());
        return new TcpSettings(
                EnsembleMember.clusterId(config.cluster()),
                config.id(),
                // The handshake demands a positive incarnation, and any will do.
                1 + (random.nextLong() >>> 2),
                new PeerAddress("localhost", 0),
                addresses,
                trust.security,
                config.electionTimeout(),
                () -> BootstrapStatus.UNKNOWN,
                random,
                Environment.PLAIN.monotonicNanos(config.id()),
                LoopDriver.NONE,
                Environment.PLAIN.heapBytes(config.id()),
                (command, member, caller) -> "this is no member");
    }
}
