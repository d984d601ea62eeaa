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
 * into which the test can inject faults.
 *
 * <pre>
 * &#64;SpringBootTest
 * &#64;AutoConfigureQuorate
 * class ShopTest {
 *     &#64;Test
 *     void survivesAnExpiredSession(&#64;Autowired Quorate quorate, Faults faults) {
 *         faults.expire(quorate);
 *         // Check that the application still works.
 *     }
 * }
 * </pre>
 *
 * <p>If your application runs Quorate on its PostgreSQL data source, the test uses that data source too. The database
 * then refuses a commit from an instance that has lost its lock, as in production. The test also uses PostgreSQL if its
 * own properties set {@code quorate.uri} to a PostgreSQL URI. Each application context stores Quorate's data in its own
 * namespace, which is deleted when the context closes.
 *
 * <p>To keep tests away from production, startup fails if a file or an environment variable sets
 * {@code spring.datasource.url} to a remote PostgreSQL host, and the data source uses that host. This check does not
 * cover a URL that you configure in another way. Startup also fails if Quorate would use a different PostgreSQL
 * database than the test's PostgreSQL data source. To skip both checks, set {@code quorate.uri} in the test's own
 * properties.
 *
 * <p>A test that does not run Quorate on PostgreSQL gets an in-memory backend with three members (replicas).
 *
 * <p>Test methods may have a parameter of type {@link io.quorate.testing.junit.Faults}. All faults are healed after
 * each test.
 *
 * <p>Each test begins with the Quorate state that the application had after startup. After a test, Quorate releases the
 * test's locks, removes its counters, values and tasks, and closes the circuit breakers. If a test has changed a live
 * configuration, or has not closed a leader latch or a similar object, the next test gets a new context. Tests that
 * share a context must not run in parallel.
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
