package io.quorate.spring.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.test.context.ContextCustomizerFactories;

/**
 * Connects the application of a {@code @SpringBootTest} to a quorum of three members in memory. The properties
 * {@code quorate.uri} and {@code quorate.member.*} have no effect then. Needs the artifact {@code quorate-testing}.
 *
 * <p>Test methods may have a parameter of type {@link io.quorate.embedded.testing.Faults}. All faults are healed after
 * each test. The quorum lives as long as the application context, which Spring keeps for other test classes with the
 * same configuration. Tests must therefore release what they acquire.
 *
 * <p>Use {@link SameEnsemble} to start a second instance of the application.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(FaultsOfContext.class)
@ContextCustomizerFactories(EnsembleOfContext.Factory.class)
public @interface AutoConfigureQuorate {}
