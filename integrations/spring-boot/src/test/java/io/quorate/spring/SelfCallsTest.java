package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A call of a guarded method on {@code this} causes a warning, and the application starts. */
@ExtendWith(OutputCaptureExtension.class)
final class SelfCallsTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:");

    static class SelfCall {
        @Locked("a")
        void run() {}

        void all() {
            run();
        }
    }

    static class SelfReference {
        @LeaderOnly("a")
        void run() {}

        Runnable all() {
            return this::run;
        }
    }

    abstract static class Template<T> {
        void runAll(T value) {
            run(value);
        }

        abstract void run(T value);
    }

    static class GenericTemplate extends Template<String> {
        @Override
        @Locked("a")
        void run(String value) {}
    }

    interface Repeating {
        default void twice() {
            once();
            once();
        }

        void once();
    }

    static class DefaultCaller implements Repeating {
        @Override
        @Locked("a")
        public void once() {}
    }

    /** Safe, but the search cannot know that. */
    static class PrivateHelper {
        @Locked("a")
        void run() {}

        @Locked("a")
        void all() {
            step();
        }

        private void step() {
            run();
        }
    }

    static Stream<Arguments> callers() {
        return Stream.of(
                Arguments.of(SelfCall.class, "all"),
                Arguments.of(SelfReference.class, "all"),
                Arguments.of(GenericTemplate.class, "runAll"),
                Arguments.of(DefaultCaller.class, "twice"),
                Arguments.of(PrivateHelper.class, "step"));
    }

    @ParameterizedTest
    @MethodSource("callers")
    void directCallOnThisLogsAWarning(Class<?> bean, String caller, CapturedOutput log) {
        application
                .withUserConfiguration(bean)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).contains("WARN", bean.getName(), "on 'this' in [" + caller + "]");
    }

    static class SafeCalls {
        @Locked("a")
        void run() {}

        @Locked("a")
        void underTheSameLock() {
            run();
        }

        void throughTheProxy(ObjectProvider<SafeCalls> self) {
            self.getObject().run();
        }
    }

    @Test
    void callThatKeepsTheGuardLogsNothing(CapturedOutput log) {
        application
                .withUserConfiguration(SafeCalls.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).doesNotContain(SafeCalls.class.getName());
    }

    static class OtherObjects {
        OtherObjects self = this;

        @Locked("a")
        void run() {}

        void run(int overload) {}

        OtherObjects proxy() {
            return self;
        }

        void byField() {
            self.run();
        }

        void byGetter() {
            proxy().run();
        }

        void byArray(OtherObjects[] others) {
            others[0].run();
        }

        Consumer<OtherObjects> unbound() {
            return OtherObjects::run;
        }

        void otherMethods(Runnable task) {
            run(1);
            task.run();
            byField();
        }
    }

    static class Overriding extends OtherObjects {
        @Override
        @Locked("#{1}")
        void run() {
            super.run();
        }

        /** An expression may name another lock in each call. */
        @Locked("#{1}")
        void direct() {
            run();
        }
    }

    @Test
    void warningNamesOnlyCallsOfTheMethodOnThis(CapturedOutput log) throws NoSuchMethodException {
        SelfCalls.warnOf(Overriding.class, Overriding.class.getDeclaredMethod("run"));
        assertThat(log).contains("on 'this' in [direct]");
    }

    static class TwoLeaders {
        @LeaderOnly("a")
        void run() {}

        @LeaderOnly("a")
        void same() {
            run();
        }

        @LeaderOnly("b")
        void other() {
            run();
        }
    }

    @Test
    void onlyTheSameLeadershipCoversACall(CapturedOutput log) throws NoSuchMethodException {
        SelfCalls.warnOf(TwoLeaders.class, TwoLeaders.class.getDeclaredMethod("run"));
        assertThat(log).contains("on 'this' in [other]");
    }
}
