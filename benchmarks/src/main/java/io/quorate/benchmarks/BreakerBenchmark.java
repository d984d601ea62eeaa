package io.quorate.benchmarks;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/** A call that does almost nothing, through a closed breaker. Both breakers have their defaults. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 2, time = 1)
public class BreakerBenchmark {

    /** Quorate's breaker, connected to an ensemble to which it publishes its calls meanwhile. */
    @State(Scope.Benchmark)
    public static class Shared {
        private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
        private final Quorate quorate = Quorate.builder().openLazily(ensemble.backend());
        private final io.quorate.breaker.CircuitBreaker breaker = quorate.circuitBreaker("bench");

        /** Fails the run if the breaker was not connected: then something else was measured. */
        @TearDown
        public void close() {
            var view = breaker.view();
            quorate.close();
            ensemble.close();
            if (!view.isShared()) {
                throw new IllegalStateException("not connected: " + view);
            }
        }
    }

    /** Resilience4j's breaker. */
    @State(Scope.Benchmark)
    public static class Local {
        private final CircuitBreaker breaker = CircuitBreaker.ofDefaults("bench");
    }

    /** The variable that the call captures. */
    @State(Scope.Thread)
    public static class Input {
        private int number;
    }

    static Figure measure(Subject subject) throws RunnerException {
        String method = subject == Subject.RESILIENCE4J ? "resilience4j" : "quorate";
        var result = new Runner(new OptionsBuilder()
                        .include(BreakerBenchmark.class.getName() + "." + method + "$")
                        .forks(0)
                        .build())
                .runSingle();
        return Figure.of(result.getPrimaryResult().getScore());
    }

    /** Calls through Quorate's breaker. */
    @Benchmark
    public int quorate(Shared shared, Input input) throws Exception {
        int number = input.number++;
        return shared.breaker.call(() -> number + 1);
    }

    /** Calls through Resilience4j's breaker. */
    @Benchmark
    public int resilience4j(Local local, Input input) throws Exception {
        int number = input.number++;
        return local.breaker.executeCallable(() -> number + 1);
    }
}
