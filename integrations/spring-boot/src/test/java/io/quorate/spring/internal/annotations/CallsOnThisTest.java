package io.quorate.spring.internal.annotations;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.lease.LockLease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.RefusedAnnotationsTest.Exclusive;
import io.quorate.spring.internal.annotations.RefusedAnnotationsTest.Refused;
import jakarta.annotation.PostConstruct;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.AopContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.OverridingClassLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.support.TransactionTemplate;

/** The startup refuses a call on {@code this} that has no lock, and no other call. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable", "try"})
final class CallsOnThisTest {

    /** Marks a bean that must start. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Starts {}

    @Starts
    static class Billing {
        @Locked("a")
        public void bill(String customer) {}
    }

    // ---- refused

    @Refused("Direct.remind Direct.bill")
    static class Direct {
        public void remind() {
            bill(1, 2);
        }

        @Exclusive
        void bill(long customer, double amount) {}
    }

    @Refused("OfLeader.start OfLeader.remind")
    static class OfLeader {
        @Locked("a")
        void start() {
            remind();
        }

        @LeaderOnly("a")
        void remind() {}
    }

    @Refused("ByLeader.remind Billing.bill")
    static class ByLeader extends Billing {
        @LeaderOnly("a")
        void remind() {
            bill("ana");
        }
    }

    @Refused("ByJob.close Billing.bill")
    static class ByJob extends Billing {
        @ClusterScheduled(name = "a", every = "1000d")
        void close(JobRun run) {
            while (!run.shouldStop()) {
                bill("ana");
            }
        }
    }

    @Refused("SharedHelper.remind Billing.bill")
    static class SharedHelper extends Billing {
        @Locked("a")
        public void close() {
            helper(1);
        }

        public void remind() {
            helper(2);
        }

        private void helper(int depth) {
            if (depth > 0) {
                helper(depth - 1);
            }
            bill("ana");
        }
    }

    @Refused("InLambda.remind Billing.bill")
    static class InLambda extends Billing {
        public void remind(List<String> customers, long day) {
            customers.forEach(customer -> bill(customer + day));
        }
    }

    @Refused("ByReference.remind Billing.bill")
    static class ByReference extends Billing {
        public void remind(Stream<String> customers) {
            customers.forEach(this::bill);
        }
    }

    @Refused("InTemplate.remind Billing.bill")
    static class InTemplate extends Billing {
        public void remind(Executor executor, TransactionTemplate template) {
            executor.execute(() -> template.executeWithoutResult(status -> bill("ana")));
        }
    }

    @Refused("BySuper.remind Billing.bill")
    static class BySuper extends Billing {
        public void remind() {
            super.bill("ana");
        }
    }

    @Refused("BesideProxy.remind Billing.bill")
    static class BesideProxy extends Billing {
        public void remind(BesideProxy self) {
            self.bill("ana");
            bill("ben");
        }
    }

    @Refused("WithArithmetic.remind Billing.bill")
    static class WithArithmetic extends Billing {
        long count;

        public void remind(long[] days, double[][] rates, int i, Object any) {
            try {
                bill((days[i]++ << i) + "" + (int) (rates[i][1] *= count++ / 2f) + (days[0] > 1L ? -1.5 : ~count)
                        + new int[i][2].length
                        + List.of(new long[] {i, 7}, any instanceof String, rates[0][0] < i)
                        + switch (i) {
                            case 1 -> "a";
                            case 1000 -> String.valueOf(this);
                            default -> throw new IllegalStateException();
                        });
            } finally {
                count = 0;
            }
        }
    }

    @Refused("AtInit.begin Billing.bill")
    static class AtInit extends Billing {
        @PostConstruct
        private void begin() {
            bill("ana");
        }
    }

    @Refused("constructor InConstructor Billing.bill")
    static class InConstructor extends Billing {
        InConstructor() {
            bill("ana");
        }
    }

    abstract static class Template<T> {
        public void handle(T value) {
            step(value);
        }

        protected abstract void step(T value);
    }

    @Refused("Template.handle ThroughBridge.step")
    static class ThroughBridge extends Template<String> {
        @Locked("a")
        @Override
        protected void step(String value) {}
    }

    interface Store {
        void save(String value);

        default void saveAll(List<String> values) {
            for (String value : values) {
                save(value);
            }
        }
    }

    @Refused("Store.saveAll ByDefaultMethod.save")
    static class ByDefaultMethod implements Store {
        @Locked("a")
        @Override
        public void save(String value) {}
    }

    @Refused("InPredicate.remind Billing.bill")
    static class InPredicate extends Billing {
        public boolean remind(List<String> customers) {
            return customers.stream().allMatch(customer -> {
                bill(customer);
                return true;
            });
        }
    }

    @Refused("InCompute.remind Billing.bill")
    static class InCompute extends Billing {
        public void remind(Map<String, Integer> reminders) {
            reminders.compute("ana", (customer, count) -> {
                bill(customer);
                return 1;
            });
        }
    }

    @Refused("InThread.remind Billing.bill")
    static class InThread extends Billing {
        public void remind() {
            new Thread(() -> bill("ana")).start();
        }
    }

    @Refused("OnCompletion.remind Billing.bill")
    static class OnCompletion extends Billing {
        public CompletableFuture<String> remind(CompletableFuture<String> lookup) {
            return lookup.whenComplete((customer, failure) -> bill(customer));
        }
    }

    @Refused("ForEachRow.remind Billing.bill")
    static class ForEachRow extends Billing {
        public void remind(JdbcTemplate jdbc) {
            jdbc.query("select name from customers", (RowCallbackHandler) row -> bill(row.getString(1)));
        }
    }

    @Refused("BeforeLogCleanup.remind Billing.bill")
    static class BeforeLogCleanup extends Billing {
        public void remind(Store store) {
            store.save("ana");
            try {
                bill("ana");
            } finally {
                MDC.clear();
            }
        }
    }

    @Refused("CatchingAll.remind Billing.bill")
    static class CatchingAll extends Billing {
        public void remind(Store store) {
            store.save("ana");
            try {
                bill("ana");
            } catch (Throwable failure) {
                throw new IllegalStateException(failure);
            }
        }
    }

    // ---- not refused

    @Starts
    static class ThroughProxy extends Billing {
        @Nullable
        ThroughProxy self;

        public void remind(ObjectProvider<ThroughProxy> provider, Billing other, List<String> customers) {
            requireNonNull(self).bill(toString());
            provider.getObject().bill(String.valueOf(this));
            customers.forEach(other::bill);
            customers.forEach(customer -> other.bill(this + customer));
            (self == null ? this : self).bill("ana");
            (self != null ? self : this).bill("ana");
            billOn(other);
            replace(this, other);
        }

        private static void billOn(Billing billing) {
            billing.bill("ana");
        }

        private static void replace(Billing billing, Billing other) {
            billing = other;
            billing.bill("ana");
        }
    }

    @Starts
    static class InsideRun extends Billing {
        public void remind(Quorate quorate, List<String> customers) throws Exception {
            quorate.lock("a").run(lease -> customers.forEach(this::bill));
            quorate.lock("a").run(lease -> helper());
        }

        private void helper() {
            bill("ana");
        }
    }

    @Starts
    static class InsideAcquire extends Billing {
        public void withResource(Quorate quorate) throws InterruptedException {
            try (var lease = quorate.lock("a").acquire()) {
                bill("ana");
            }
        }

        public void withJavaLock(Lock lock) {
            lock.lock();
            try {
                bill("ana");
            } finally {
                lock.unlock();
            }
        }

        public void withLease(LockLease lease) {
            bill("ana");
        }
    }

    interface Wrapper {
        void execute(Runnable work);

        AutoCloseable enter();
    }

    /** The application's own code may take the lock. */
    @Starts
    static class InsideWrapper extends Billing {
        public void withLambda(Wrapper wrapper) {
            wrapper.execute(() -> bill("ana"));
        }

        public void withResource(Wrapper wrapper) throws Exception {
            try (var entered = wrapper.enter()) {
                bill("ana");
            }
        }

        public Supplier<Runnable> forLater(Map<String, Consumer<String>> handlers) {
            handlers.put("bill", this::bill);
            return () -> () -> bill("ana");
        }
    }

    /** The application's own code may release a lock in the cleanup. */
    @Starts
    static class BeforeOwnCleanup extends Billing {
        public void withHelpers(Store locks) {
            locks.save("taken");
            try {
                bill("ana");
            } finally {
                MDC.clear();
                locks.save("free");
            }
        }

        public void withCallback(Store locks, Runnable unlock) {
            locks.save("taken");
            try {
                try {
                    bill("ana");
                } finally {
                    MDC.clear();
                }
            } finally {
                unlock.run();
            }
        }

        public void afterCaughtFailure(Store locks) {
            try {
                locks.save("waiting");
            } catch (Throwable failure) {
                MDC.put("failure", failure.toString());
            }
            locks.save("taken");
            try {
                bill("ana");
            } finally {
                locks.save("free");
            }
        }
    }

    /** The application's own code may run a stored lambda under a lock. */
    @Starts
    static class StoredLambdas extends Billing {
        public List<Object> handlers(List<Consumer<String>> handlers) {
            handlers.add(this::bill);
            return List.of(
                    List.<Consumer<String>>of(this::bill),
                    Map.<String, Consumer<String>>entry("bill", this::bill),
                    Optional.<Consumer<String>>of(this::bill));
        }
    }

    @Starts
    static class ThroughCurrentProxy {
        public LockLease remind() {
            return ((ThroughCurrentProxy) AopContext.currentProxy()).bill(null);
        }

        @Locked("a")
        public LockLease bill(@Nullable LockLease lease) {
            return requireNonNull(lease);
        }
    }

    @Starts
    static class SameAnnotation extends Billing {
        @Locked(value = "b/#{#p1}", waitTime = "0s")
        public void close(List<String> customers, int day) {
            bill("ana");
            customers.forEach(customer -> first());
            inherited();
        }

        private void first() {
            second();
        }

        private void second() {
            bill("ana");
        }

        protected void inherited() {
            bill("ana");
        }

        @LeaderOnly("a")
        void remind() {
            report();
        }

        @LeaderOnly("b")
        void report() {}

        void ifLeading(CurrentLease current) {
            if (current.leads("b")) {
                report();
            }
        }
    }

    /** An overriding method inherits the annotation. */
    @Starts
    static class Overriding extends Billing {
        @Override
        public void bill(String customer) {
            super.bill(customer);
        }
    }

    @Starts
    static class OverriddenCaller extends ThroughBridge {
        @Locked("a")
        @Override
        public void handle(String value) {
            super.handle(value);
        }
    }

    @Starts
    static class WithBridge implements Consumer<String> {
        @Locked("a")
        @Override
        public void accept(String value) {}
    }

    /** The compiler adds a bridge for each public method of a package-private superclass. */
    @Starts
    public static class PublicSubclass extends Billing {}

    @Starts
    static class Overloaded extends Billing {
        public void remind() {
            bill(1);
        }

        public void bill(int customer) {}
    }

    /** A final method runs on the proxy, so {@code this} is the proxy. */
    @Starts
    static class FinalCaller extends Billing {
        public final void remind() {
            bill("ana");
        }
    }

    static Stream<Class<?>> refused() {
        return Stream.of(CallsOnThisTest.class.getDeclaredClasses())
                .filter(type -> type.isAnnotationPresent(Refused.class));
    }

    static Stream<Class<?>> starting() {
        return Stream.of(CallsOnThisTest.class.getDeclaredClasses())
                .filter(type -> type.isAnnotationPresent(Starts.class));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void callWithoutALockFailsAtStartup(Class<?> bean) {
        String methods = requireNonNull(bean.getAnnotation(Refused.class)).value();
        try (BareApplication application = new BareApplication(bean)) {
            assertThatThrownBy(application::refresh)
                    .hasMessageContainingAll(methods.split(" "))
                    .hasMessageContainingAll("on 'this'", "another bean");
        }
    }

    @ParameterizedTest
    @MethodSource("starting")
    void callThatMayHaveALockStarts(Class<?> bean) {
        try (BareApplication application = new BareApplication(bean)) {
            assertThat(application.started().isRunning()).isTrue();
        }
    }

    @Test
    void callThroughTheExposedProxyTakesTheLock() {
        try (BareApplication application = new BareApplication(ThroughCurrentProxy.class)) {
            // As @EnableAspectJAutoProxy(exposeProxy = true) does.
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(application);
            AopConfigUtils.forceAutoProxyCreatorToExposeProxy(application);

            assertThat(application.started().getBean(ThroughCurrentProxy.class).remind())
                    .isNotNull();
        }
    }

    @Test
    void proxyIsNotExposedByDefault() {
        try (BareApplication application = new BareApplication(ThroughCurrentProxy.class)) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(application);

            assertThatThrownBy(application.started().getBean(ThroughCurrentProxy.class)::remind)
                    .hasMessageContaining("exposeProxy");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "truncated", "newer"})
    void unreadableClassFileIsNotChecked(String defect) throws Exception {
        ClassLoader loader = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.equals(Direct.class.getName());
            }

            @Override
            public @Nullable InputStream getResourceAsStream(String name) {
                try (InputStream file = requireNonNull(super.getResourceAsStream(name))) {
                    byte[] bytes = file.readAllBytes();
                    if (defect.equals("newer")) {
                        // The major version, and a kind of constant that no present Java has.
                        bytes[7] = 127;
                        bytes[10] = 99;
                        return new ByteArrayInputStream(bytes);
                    }
                    return defect.equals("missing")
                            ? null
                            : new ByteArrayInputStream(Arrays.copyOf(bytes, bytes.length - 100));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        Class<?> type = loader.loadClass(Direct.class.getName());

        assertThat(type).isNotEqualTo(Direct.class);
        MethodRules.check(type, type.getDeclaredMethod("bill", long.class, double.class));
    }
}
