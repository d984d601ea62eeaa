package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Validates requests to add or remove members of an ensemble in several processes, and passes them to
 * {@link ChangeRequests}, which asks the leader. {@link EnsembleMember} and remote commands call it. Thread-safe.
 *
 * @param log gets each request, with its requester and its result
 * @param monitor knows the committed list of members, and has the queue of requests
 * @param eventLoops opens an event loop for each change, or fails if the member is closed
 */
record EnsembleChanges(
        Logger log,
        MemberOptions config,
        PeerTrust trust,
        MemberMonitor monitor,
        Supplier<TcpNetwork> network,
        Supplier<ClosableEventLoop> eventLoops,
        MemberAudit audit,
        MemberAudit.Operator operator) {

    /** Returns the same changes for a named operator. */
    EnsembleChanges by(MemberAudit.Operator named) {
        return new EnsembleChanges(log, config, trust, monitor, network, eventLoops, audit, named);
    }

    /**
     * Adds a member, or changes the address of a present one.
     *
     * @param identity the name in its certificate, or empty if the requester does not know it
     * @param requester describes the caller for the log
     */
    CompletableFuture<Void> add(MemberChange.Kind kind, int id, String address, String identity, String requester) {
        boolean isKnown = config.members().containsKey(id)
                || monitor.known().members().members().containsKey(id);
        // An empty address for a known member means: keep the recorded address and identity.
        MemberChange wanted =
                new MemberChange(kind, id, address.isEmpty() && isKnown ? "" : checked(id, address), identity);
        ChangeRequests.Request request = new ChangeRequests.Request(
                        log, text(wanted, requester), present -> prepare(wanted, present))
                .recordedBy(audit.recorder(operator, requester));
        return monitor.changes.add(request, eventLoops.get());
    }

    /**
     * Validates the id and the address. An empty address stands for the one from the shared address pattern, if that
     * lets the member join as an observer (it is <i>invited</i>).
     */
    private String checked(int id, String address) {
        PeerAddress invited = config.invited().get(id);
        PeerAddress parsed = address.isEmpty() && invited != null ? invited : PeerAddress.parse(address);
        if (id < 1 || id > ZabConfig.MAX_MEMBERS || parsed.port() == 0) {
            throw new IllegalArgumentException("a new member needs an id from 1 to " + ZabConfig.MAX_MEMBERS
                    + " and a port, not id " + id + " and " + parsed);
        }
        trust.check(parsed);
        return parsed.toString();
    }

    /** Keeps what the ensemble has recorded unless the caller replaces it, and checks a new address or identity. */
    private CompletableFuture<MemberChange> prepare(MemberChange wanted, MemberList present) {
        int id = wanted.member();
        MemberList.Entry recorded =
                present.members().getOrDefault(id, new MemberList.Entry(MemberList.Part.JOINING, "", ""));
        if (wanted.address().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new MemberChange(wanted.kind(), id, recorded.address(), recorded.identity()));
        }
        PeerAddress address = PeerAddress.parse(wanted.address());
        CompletableFuture<MemberChange> result = new CompletableFuture<>();
        try {
            checkUnused(id, address, present);
            String identity = wanted.identity().isEmpty() ? trust.identityOf(id, address, recorded) : wanted.identity();
            MemberChange change = new MemberChange(wanted.kind(), id, wanted.address(), identity);
            if (change.isBegunIn(present)) {
                return CompletableFuture.completedFuture(change);
            }
            network.get()
                    .checkAddress(
                            id,
                            address,
                            identity,
                            refusal -> refusal.ifPresentOrElse(
                                    why -> result.completeExceptionally(new IllegalStateException(why)),
                                    () -> result.complete(change)));
        } catch (IllegalStateException | IllegalArgumentException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private void checkUnused(int id, PeerAddress address, MemberList present) {
        String configured = config.members().get(id);
        if (configured != null && PeerAddress.parse(configured).equals(address)) {
            // Trust the configuration: if two members swap addresses, the first change must name one that is in use.
            return;
        }
        present.members().forEach((other, entry) -> {
            String used = entry.address().isEmpty() ? config.members().get(other) : entry.address();
            if (other != id && used != null && PeerAddress.parse(used).equals(address)) {
                throw new IllegalStateException(
                        address + " is the address of member " + other + ": correct it, or remove that member first");
            }
        });
    }

    /** Adds an observer at its own request. It may ask before its name resolves, so the address is not checked. */
    CompletableFuture<Void> join(int id, MemberAddressPattern pattern, String requester) {
        String identity = config.security() instanceof MemberSecurity.MutualTls ? pattern.identityOf(id) : "";
        MemberChange change = new MemberChange(
                MemberChange.Kind.JOIN, id, pattern.addressOf(id).toString(), identity);
        return monitor.changes.add(ChangeRequests.Request.of(log, text(change, requester), change), eventLoops.get());
    }

    CompletableFuture<Void> remove(int id, String requester) {
        if (id == config.id()) {
            throw new IllegalArgumentException("member " + id + " cannot remove itself: call this on another member");
        }
        MemberList members = monitor.known().members();
        if (!members.members().containsKey(id)) {
            throw new IllegalArgumentException("there is no member " + id + "; the members are " + members);
        }
        // Unlike REMOVE, BAN keeps the member from joining again by itself.
        MemberChange change = new MemberChange(MemberChange.Kind.BAN, id, "", "");
        return monitor.changes.add(
                ChangeRequests.Request.of(log, text(change, requester), change)
                        .recordedBy(audit.recorder(operator, requester)),
                eventLoops.get());
    }

    private String text(MemberChange change, String requester) {
        return "member " + config.id() + " is asked to " + change.describe() + " by " + requester;
    }

    /**
     * Waits for a change.
     *
     * @param overdue says what to do if it takes too long
     */
    void await(CompletableFuture<Void> change, Duration timeout, String overdue) throws InterruptedException {
        await(change, timeout, () -> overdue + "; this one is " + monitor.status());
    }

    static void await(CompletableFuture<Void> change, Duration timeout, Supplier<String> overdue)
            throws InterruptedException {
        try {
            Blocking.get(change, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new BackendUnavailableException(overdue.get(), e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException(String.valueOf(cause.getMessage()), e);
        } finally {
            // After a timeout or an interrupt, the process asks no more; what the leader has recorded stays.
            change.cancel(false);
        }
    }
}
