package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.Acquirable;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import java.util.List;
import java.util.concurrent.Callable;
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
            return quorate.lock("a").asJavaLock();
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
                        Acquirable<?> both = quorate.multiLock(List.of("a", "b"));
                        return (Callable<Object>) both::acquire;
                    }
                };
            }
        }
    }

    record ByReference(Quorate quorate) {
        Function<String, Object> locks() {
            Function<String, DistributedReadWriteLock> named = quorate::readWriteLock;
            return named.andThen(DistributedReadWriteLock::asJavaReadWriteLock);
        }
    }

    record WithBuilder(Quorate quorate) {
        Object lock() {
            return DistributedLock.builder("a").build(quorate).asJavaLock();
        }
    }

    record WithoutLock(Quorate quorate) {
        Object permits() throws InterruptedException {
            return quorate.semaphore("a", 2).acquire();
        }
    }

    record StatusPage(Quorate quorate) {
        Object holders() throws InterruptedException {
            return quorate.lock("a").view();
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
        try (BareApplication application = new BareApplication(WithoutLock.class, StatusPage.class)) {
            assertThat(LocksInCode.existIn(application.started().getBeanFactory()))
                    .isFalse();
        }
    }
}
