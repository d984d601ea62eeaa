package io.quorate.spring.internal.client;

import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberStatus;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Lets the probes of Spring Boot consider the member. The application is ready only once its member has joined, so that
 * a rolling restart waits for that. It is broken only if the member has halted, because a restart does not repair a
 * lost quorum.
 */
final class MemberAvailability extends ApplicationAvailabilityBean {

    private final Supplier<EnsembleMember> member;
    private final Predicate<EnsembleMember> isReady;

    MemberAvailability(Supplier<EnsembleMember> member, boolean needsQuorum) {
        this.member = member;
        this.isReady = needsQuorum ? EnsembleMember::isReady : EnsembleMember::hasJoined;
    }

    @Override
    public <S extends AvailabilityState> @Nullable S getState(Class<S> type) {
        S state = super.getState(type);
        if (state == ReadinessState.ACCEPTING_TRAFFIC && !isReady.test(member.get())) {
            return type.cast(ReadinessState.REFUSING_TRAFFIC);
        }
        if (state == LivenessState.CORRECT && member.get().status().condition() == MemberStatus.Condition.FAILED) {
            return type.cast(LivenessState.BROKEN);
        }
        return state;
    }
}
