package io.quorate.micrometer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.embedded.AlertKind;
import io.quorate.embedded.EnsembleMember;
import io.quorate.spi.BackendView;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Reports the metrics of an {@link EnsembleMember} to Micrometer. Add the dependency {@code quorate-backend-embedded}
 * yourself, because this module does not include it.
 *
 * <pre>{@code
 * new MemberMetrics(member).bindTo(meterRegistry);
 * }</pre>
 *
 * <p>The tag {@code member} contains the member's name, such as {@code member-1}. {@link EnsembleMember#describe()}
 * uses the same name.
 */
public final class MemberMetrics implements MeterBinder {

    private final EnsembleMember member;

    /** Creates the metrics of a member. You remain responsible for closing the member. */
    public MemberMetrics(EnsembleMember member) {
        this.member = member;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Stream.of(
                        gauge("ready", "1 while the member is ready", shown -> shown.isReady() ? 1 : 0),
                        gauge(
                                "has.leader",
                                "1 while the member is part of a quorum",
                                shown -> shown.describe().available() ? 1 : 0),
                        gauge(
                                "epoch",
                                "Rises with each new leader; 0 without one",
                                shown -> shown.metrics().getEpoch()),
                        gauge(
                                "failures.tolerated",
                                "Voters that may still fail",
                                shown -> shown.metrics().getFailuresTolerated()),
                        gauge(
                                "behind",
                                "Records of the leader that the member has not acknowledged",
                                MemberMetrics::behind),
                        gauge(
                                "disk.slow",
                                "Slow fsyncs since the start",
                                shown -> shown.metrics().getDiskSlowForces()),
                        gauge(
                                "pending.bytes",
                                "Bytes that wait to be sent to other members",
                                shown -> shown.metrics().getPendingBytes()),
                        gauge("backup.age.seconds", "Age of the newest scheduled backup", MemberMetrics::backupAge),
                        alert("halted", shown -> shown.status().failure().isPresent()),
                        alert("voter_unreachable", MemberMetrics::missesAVoter))
                .forEach(gauge -> gauge.register(registry));
        for (AlertKind kind : AlertKind.values()) {
            alert(
                            kind.name().toLowerCase(Locale.ROOT),
                            shown -> shown.status().alerts().containsKey(kind))
                    .register(registry);
        }
    }

    private Gauge.Builder<EnsembleMember> gauge(
            String name, String description, ToDoubleFunction<EnsembleMember> value) {
        return Gauge.builder("quorate.member." + name, member, value)
                .description(description)
                .tag("member", nameOf(member));
    }

    private Gauge.Builder<EnsembleMember> alert(String kind, Predicate<EnsembleMember> isRaised) {
        return gauge("alert", "1 while the member has an alert of this kind", shown -> isRaised.test(shown) ? 1 : 0)
                .tag("kind", kind);
    }

    private static String nameOf(EnsembleMember member) {
        return "member-" + member.metrics().getId();
    }

    private static boolean missesAVoter(EnsembleMember member) {
        return member.describe().members().stream()
                .anyMatch(other -> other.voter() && other.role() == BackendView.Role.UNREACHABLE);
    }

    private static double behind(EnsembleMember member) {
        return member.describe().members().stream()
                .filter(row -> row.name().equals(nameOf(member)))
                .flatMapToLong(row -> row.behind().stream())
                .asDoubleStream()
                .findFirst()
                .orElse(Double.NaN);
    }

    private static double backupAge(EnsembleMember member) {
        long seconds = member.metrics().getBackupAgeSeconds();
        return seconds < 0 ? Double.NaN : seconds;
    }
}
