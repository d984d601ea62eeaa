package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.security.PeerCertificate;
import io.quorate.embedded.internal.transport.security.PeerSecurity;
import io.quorate.embedded.internal.transport.wire.RefusedException;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Checks which process answers at the address of a member, by a <i>probe</i>: a handshake that opens no lasting
 * connection. It confirms a caller's certificate, lets a recovered observer connect, checks an address before the
 * ensemble records it in its log, and checks the recorded addresses. Thread-safe. The checks block for a few seconds at
 * most.
 *
 * <p>The {@link AddressBook}, {@code settings.members()}, has three views. {@code latest()} is the last member list in
 * the log, where an empty address means that the configured one applies. {@code all()} has the present address of each
 * member that may connect: the recorded one, or else the configured one. {@code candidates(id)} has that address,
 * followed by the configured one if it differs.
 */
final class AddressProbes {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The last check of a recorded address, and how many in a row have failed. */
    private record Checked(PeerAddress address, int failures, String reason) {

        /** It takes two failures, because one check also fails if the member stops at that moment. */
        boolean isWrong() {
            return failures > 1;
        }
    }

    private final TcpSettings settings;
    private final TcpNetwork network;
    /** The key that each member showed at its own address. A caller with this key needs no further probe. */
    private final Map<Integer, PublicKey> confirmedKeys = new ConcurrentHashMap<>();

    private final Map<Integer, Checked> checked = new ConcurrentSkipListMap<>();
    private long nextCheck;

    AddressProbes(TcpSettings settings, TcpNetwork network) {
        this.settings = settings;
        this.network = network;
        this.nextCheck = settings.now();
    }

    // ---- certificates

    /**
     * Returns why a caller is not the member whose identity its certificate has. If that identity is a host name, the
     * caller must have the same key as the process that listens at the member's address.
     */
    Optional<String> checkCaller(int member, PeerSecurity.Secured caller) {
        PeerCertificate shown = caller.certificate();
        if (shown == null
                || settings.security().isConclusive(shown, member)
                || shown.key().equals(confirmedKeys.get(member))) {
            return Optional.empty();
        }
        String prefix = "the certificate \"" + shown.subject() + "\" has the host name of member " + member + ", but ";
        try {
            PeerCertificate served = network.dialer.probe(member).certificate();
            if (served == null || !served.key().equals(shown.key())) {
                return Optional.of(prefix + "that member uses another certificate");
            }
            confirmedKeys.put(member, shown.key());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(prefix + "that member does not confirm it at "
                    + settings.members().candidates(member) + ": " + e.getMessage());
        }
    }

    // ---- a recovered observer

    /**
     * Lets an <i>invited</i> process connect if it is the only source of the cluster's data. An invited process is one
     * that the configured address pattern allows to become an observer. Normally it may connect only once the log names
     * it.
     *
     * <p>After the loss of all voters, an operator may recover the cluster from an observer's directory. The voters
     * then start empty, and only the observer's own log names it, so they refuse it. The observer reacts with a notice
     * that it has data, which leads to this call. A voter that has no data and is not founding a new cluster reports
     * {@code UNKNOWN}. If all voters do, {@code admit} adds the sender to the members that may connect.
     */
    void admitIfOnlySource(int sender) {
        AddressBook members = settings.members();
        if (members.isInvited(sender)
                && settings.bootstrapStatus().get() == BootstrapStatus.UNKNOWN
                && members.all().keySet().stream()
                        .filter(id -> id != settings.member() && !members.isInvited(id))
                        .allMatch(this::isWithoutData)) {
            members.admit(sender);
        }
    }

    private boolean isWithoutData(int member) {
        try {
            return network.dialer.probe(member).bootstrapStatus() == BootstrapStatus.UNKNOWN;
        } catch (IOException e) {
            return false;
        }
    }

    // ---- a new address

    /**
     * Returns why the ensemble must not record an address and an identity for a member. Any address suits a stopped
     * member. The identity is the name that the member's certificate must have, or empty for the present one.
     */
    Optional<String> checkAddress(int member, PeerAddress address, String identity) {
        String wanted = address + (identity.isEmpty() ? "" : " with the identity " + identity);
        try {
            network.dialer.probe(member, address, identity);
            return Optional.empty();
        } catch (RefusedException e) {
            if (e.member() != member) {
                return Optional.of("member " + e.member() + " answers at " + address + ", and not member " + member
                        + ": correct the address");
            }
            // The right member answered. A disagreement on who the members are is no mistake: a member that is not
            // added yet may not know this one.
            return e.isAboutTheList()
                    ? Optional.empty()
                    : Optional.of("member " + member + " cannot be used at " + wanted + ": " + e.getMessage());
        } catch (IOException e) {
            return runs(member, address)
                    ? Optional.of("member " + member + " runs, but does not answer at " + wanted + " (" + e.getMessage()
                            + "): correct the address. To move the member, stop it first")
                    : Optional.empty();
        }
    }

    /** Returns whether a member that did not answer at {@code tried} answers elsewhere, or stays connected. */
    private boolean runs(int member, PeerAddress tried) {
        if (member == settings.member()) {
            return true;
        }
        for (PeerAddress address : settings.members().candidates(member)) {
            if (!address.equals(tried) && failureAt(member, address).isEmpty()) {
                return true;
            }
        }
        // A dead machine's connection ends after the allowed silence. Wait half as long again to be sure of that.
        long limit = settings.now() + settings.silence().toNanos() * 3 / 2;
        while (network.isConnected(member) && settings.now() - limit < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return network.isConnected(member);
    }

    private Optional<String> failureAt(int member, PeerAddress address) {
        try {
            // The empty identity stands for the member's present one.
            network.dialer.probe(member, address, "");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    // ---- the recorded addresses

    /** Starts the periodic checks if they are due. Only the accepting thread calls this. */
    void startIfDue(long now) {
        if (now - nextCheck >= 0) {
            nextCheck = now + settings.silence().toNanos();
            startChecks();
        }
    }

    /** Checks the unconfirmed addresses on another thread, unless one still does. */
    private void startChecks() {
        Map<Integer, PeerAddress> unconfirmed = unconfirmed();
        if (!unconfirmed.isEmpty() && network.threads.count("addresses") == 0) {
            network.threads.start("addresses", () -> unconfirmed.forEach(this::check));
        }
    }

    /** Returns the addresses in the log at which a connected member has not answered yet. */
    private Map<Integer, PeerAddress> unconfirmed() {
        Map<Integer, PeerAddress> found = new TreeMap<>();
        settings.members().latest().members().forEach((member, entry) -> {
            PeerAddress address = settings.members().all().get(member);
            Checked last = checked.get(member);
            boolean confirmed =
                    last != null && last.failures() == 0 && last.address().equals(address);
            if (address != null && !entry.address().isEmpty() && !confirmed && network.isConnected(member)) {
                found.put(member, address);
            }
        });
        return found;
    }

    /**
     * Checks the recorded address of a member. A wrong one has no effect until a member needs it, and then it is too
     * late.
     */
    private void check(int member, PeerAddress address) {
        Checked last = checked.get(member);
        int before = last != null && last.address().equals(address) ? last.failures() : 0;
        Checked present = failureAt(member, address)
                .map(reason -> new Checked(address, Math.min(before + 1, 2), reason))
                .orElse(new Checked(address, 0, ""));
        checked.put(member, present);
        if (present.isWrong() && present.failures() > before) {
            log.warn("member {} warns: {}", settings.member(), explain(member, present));
        }
    }

    /** Returns an alert while a connected member does not answer at its recorded address. Does not block. */
    Optional<String> alert() {
        return checked.entrySet().stream()
                .filter(each -> each.getValue().isWrong() && network.isConnected(each.getKey()))
                .filter(each -> each.getValue()
                        .address()
                        .equals(settings.members().all().get(each.getKey())))
                .map(each -> explain(each.getKey(), each.getValue()))
                .reduce((first, second) -> first + "; " + second);
    }

    private static String explain(int member, Checked wrong) {
        return "member " + member + " runs, but does not answer at its recorded address " + wrong.address() + " ("
                + wrong.reason() + "): correct it with addMember or addObserver, or with quorate member";
    }
}
