package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lock.DistributedLock;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.AbstractBeanDefinition;

/** The startup finds the locks of the beans that use the client. */
@SuppressWarnings("UnusedVariable")
final class LocksInCodeTest {

    static class Direct {
        Direct(Quorate quorate) {}

        Object lock(Quorate quorate) {
            return quorate.lock("a");
        }
    }

    static class Inheriting extends Direct {
        Inheriting(Quorate quorate) {
            super(quorate);
        }
    }

    record WithNested(Quorate quorate) {
        static class Helper {
            Supplier<Object> lock(Quorate quorate) {
                return new Supplier<>() {
                    @Override
                    public Object get() {
                        return quorate.multiLock(List.of("a", "b"));
                    }
                };
            }
        }
    }

    record ByReference(Quorate quorate) {
        Function<String, Object> locks() {
            return quorate::readWriteLock;
        }
    }

    record WithBuilder(Quorate quorate) {
        Object lock() {
            return DistributedLock.builder("a");
        }
    }

    record WithoutLock(Quorate quorate) {
        Object permits() {
            return quorate.semaphore("a", 2);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Direct.class, Inheriting.class, WithNested.class, ByReference.class, WithBuilder.class})
    void lockOfABeanIsFound(Class<?> bean) {
        try (BareApplication application = new BareApplication(bean)) {
            ((AbstractBeanDefinition) application.getBeanDefinition(bean.getName()))
                    .setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);

            assertThat(LocksInCode.existIn(application.started().getBeanFactory()))
                    .isTrue();
        }
    }

    @Test
    void beanThatIsALockIsFound() {
        try (BareApplication application = new BareApplication()) {
            application.registerBean(
                    "lock", DistributedLock.class, () -> application.quorate().lock("a"));
            application.getBeanFactory().registerDependentBean("quorate", "lock");

            assertThat(LocksInCode.existIn(application.started().getBeanFactory()))
                    .isTrue();
        }
    }

    @Test
    void otherRecipesAndNeighbouringClassesDoNotCount() {
        try (BareApplication application = new BareApplication(WithoutLock.class)) {
            assertThat(LocksInCode.existIn(application.started().getBeanFactory()))
                    .isFalse();
        }
    }
}
