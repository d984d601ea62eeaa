package io.quorate.micrometer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.embedded.EnsembleMember;
import io.quorate.spi.BackendView;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Shows a member of an embedded ensemble in Micrometer registries. Needs {@code quorate-backend-embedded}, which this
 * module does not bring.
 *
 * <p>The tag {@code member} has the names of {@link EnsembleMember#describe()}, such as {@code member-1}.
 */
public final class MemberMetrics implements MeterBinder {

    private static final String PREFIX = "member-";

    private final EnsembleMember member;

    /** Creates the metrics of a member, which the application keeps and closes. */
    public MemberMetrics(EnsembleMember member) {
        this.member = member;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        String own = PREFIX + member.metrics().getId();
        register(
                registry,
                "quorate.member.disk.slow",
                "Slow fsyncs since the start",
                own,
                shown -> shown.metrics().getDiskSlowForces());
        register(
                registry,
                "quorate.member.pending.bytes",
                "Bytes that wait to be sent to other members",
                own,
                shown -> shown.metrics().getPendingBytes());
        register(
                registry,
                "quorate.member.backup.age.seconds",
                "Age of the newest scheduled backup",
                own,
                shown -> shown.metrics().getBackupAgeSeconds() < 0
                        ? Double.NaN
                        : shown.metrics().getBackupAgeSeconds());
        for (BackendView.Member other : member.describe().members()) {
            if (!other.name().equals(own)) {
                register(
                        registry,
                        "quorate.member.behind",
                        "Records that a member has not acknowledged, as the leader sees it",
                        other.name(),
                        shown -> behind(shown, other.name()));
            }
        }
    }

    private void register(
            MeterRegistry registry,
            String name,
            String description,
            String of,
            ToDoubleFunction<EnsembleMember> value) {
        Gauge.builder(name, member, value)
                .description(description)
                .tag("member", of)
                .register(registry);
    }

    /** Only the leader knows, and only of members that are connected to it. */
    private static double behind(EnsembleMember member, String other) {
        Map<Integer, Long> behind = member.metrics().getBehind();
        Long records = behind.get(Integer.valueOf(other.substring(PREFIX.length())));
        return records == null ? Double.NaN : records;
    }
}
