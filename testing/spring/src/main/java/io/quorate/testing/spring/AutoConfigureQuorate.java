package io.quorate.testing.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.ContextCustomizerFactories;
import org.springframework.test.context.TestPropertySource;

/**
 * Connects the application of a {@code @SpringBootTest}, or of a slice test such as {@code @WebMvcTest}, to a backend
 * with faults.
 *
 * <p>If Quorate would use the PostgreSQL of the test's data source, it does so here, and the database fences
 * transactions as in production. The same holds if the test's own properties set {@code quorate.uri} to a PostgreSQL.
 * The context gets a namespace of its own, which is deleted when the context closes. Any other backend is replaced by a
 * quorum of three members in memory. The start fails if the PostgreSQL may be that of production.
 *
 * <p>Test methods may have a parameter of type {@link io.quorate.testing.junit.Faults}. All faults are healed after
 * each test.
 *
 * <p>Each test begins with the state that the application had after its start. After a test, its locks are released,
 * its counters, values and tasks are removed, and circuit breakers are closed. If a test has changed a configuration,
 * or has left a recipe such as a leader latch running, the next test gets a new context. Tests that share a context
 * must not run in parallel.
 *
 * <p>Use {@link SameEnsemble} to start a second instance of the application.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
@TestPropertySource(properties = BeforeImports.MARKER + "=true")
@ExtendWith(FaultsOfContext.class)
@ContextCustomizerFactories(BackendOfContext.Factory.class)
public @interface AutoConfigureQuorate {}
