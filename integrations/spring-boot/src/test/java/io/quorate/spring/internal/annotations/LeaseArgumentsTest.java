package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lease.LockLease;
import io.quorate.spring.Locked;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.MethodParameter;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;

final class LeaseArgumentsTest {

    interface Controller {
        @Locked("a")
        void guarded(LockLease lease, String id);

        void plain(LockLease lease, String id);
    }

    @ParameterizedTest
    @CsvSource({"guarded, 0, true", "guarded, 1, false", "plain, 0, false"})
    void mvcSkipsOnlyTheLeaseOfAGuardedMethod(String method, int index, boolean skips) throws NoSuchMethodException {
        List<HandlerMethodArgumentResolver> resolvers = new ArrayList<>();
        new LeaseArguments().quorateLeaseArguments().addArgumentResolvers(resolvers);
        MethodParameter parameter =
                new MethodParameter(Controller.class.getMethod(method, LockLease.class, String.class), index);

        assertThat(resolvers.get(0).supportsParameter(parameter)).isEqualTo(skips);
    }

    @ParameterizedTest
    @CsvSource({"guarded, 0, true", "guarded, 1, false", "plain, 0, false"})
    void webFluxSkipsOnlyTheLeaseOfAGuardedMethod(String method, int index, boolean skips)
            throws NoSuchMethodException {
        var resolver = (org.springframework.web.reactive.result.method.HandlerMethodArgumentResolver)
                new ReactiveLeaseArguments().quorateReactiveLeaseArguments();
        MethodParameter parameter =
                new MethodParameter(Controller.class.getMethod(method, LockLease.class, String.class), index);

        assertThat(resolver.supportsParameter(parameter)).isEqualTo(skips);
    }
}
