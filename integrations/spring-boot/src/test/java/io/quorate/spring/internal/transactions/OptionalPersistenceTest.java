package io.quorate.spring.internal.transactions;

import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import java.lang.reflect.Method;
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
            Method method = Object.class.getMethod("toString");

            invokeMethod(reads, "requireNoSnapshot", method);
            invokeMethod(reads, "clearCaches");
        }
    }
}
