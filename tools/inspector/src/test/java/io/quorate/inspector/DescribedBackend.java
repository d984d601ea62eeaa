package io.quorate.inspector;

import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Member;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Wraps a backend, and describes it as a test has chosen. */
record DescribedBackend(Backend backend, BackendView view) implements Backend {

    /** Returns a cluster that was scaled down to three voters, of which one has failed. */
    static BackendView degraded() {
        return cluster(
                0,
                member(1, Role.LEADER, true, Optional.empty()),
                member(2, Role.FOLLOWER, true, Optional.of("the disk of /var/lib/quorate has only 120 MB left")),
                member(3, Role.UNREACHABLE, true, Optional.empty()),
                member(4, Role.UNREACHABLE, false, Optional.empty()));
    }

    static BackendView cluster(int failuresTolerated, Member... members) {
        return new BackendView(
                "embedded", true, List.of(members), Optional.of("shop-eu"), OptionalInt.of(failuresTolerated));
    }

    static Member member(int id, Role role, boolean voter, Optional<String> alert) {
        return new Member(
                "member " + id,
                role,
                OptionalLong.empty(),
                Optional.empty(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                role == Role.UNREACHABLE ? OptionalLong.empty() : OptionalLong.of(0),
                alert,
                Optional.of("quorate-" + id + ".quorate.production.svc.cluster.local:7400"),
                voter);
    }

    @Override
    public String address() {
        return backend.address();
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        return backend.open(options);
    }

    @Override
    public Capabilities capabilities() {
        return backend.capabilities();
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        return CompletableFuture.completedFuture(view);
    }

    @Override
    public void close() {}
}
