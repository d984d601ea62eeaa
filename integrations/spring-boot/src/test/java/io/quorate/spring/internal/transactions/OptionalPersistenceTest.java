package io.quorate.spring.internal.transactions;

import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.OverridingClassLoader;

final class OptionalPersistenceTest {

    @Test
    void lockNeedsNeitherJdbcNorJpaNorMyBatis() throws Exception {
        try (var without = new FilteredClassLoader(
                "org.springframework.jdbc",
                "org.springframework.orm",
                "jakarta.persistence",
                "org.hibernate",
                "org.mybatis",
                "org.apache.ibatis")) {
            ClassLoader starter = new OverridingClassLoader(without) {
                @Override
                protected boolean isEligibleForOverriding(String name) {
                    return name.startsWith("io.quorate.spring.");
                }
            };
            Object reads = BeanUtils.instantiateClass(starter.loadClass(EarlierReads.class.getName()));

            invokeMethod(reads, "requireNoSnapshot", "the call", "the remedy");
            invokeMethod(reads, "clearCaches");
        }
    }
}
