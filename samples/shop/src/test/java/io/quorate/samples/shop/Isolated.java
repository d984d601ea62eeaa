package io.quorate.samples.shop;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** Marks tests that create mounts and network devices, and so run only in the namespaces of {@code .ci/kubernetes}. */
@Retention(RetentionPolicy.RUNTIME)
@Timeout(1800)
@EnabledIfEnvironmentVariable(
        named = "QUORATE_TEST_ISOLATED",
        matches = "true",
        disabledReason = "runs in the stage kubernetes of .ci/run")
@interface Isolated {}
