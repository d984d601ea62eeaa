package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Marks the {@link javax.sql.DataSource} bean in whose database Quorate keeps its tables. Without it, Quorate uses the
 * only or the primary data source. {@code quorate.uri} takes precedence over both.
 *
 * <p>Declare the bean with {@code @Bean(defaultCandidate = false)} if Spring Boot should still create the application's
 * own data source. Only transactions in the marked database are fenced, through whichever data source they run. So a
 * marked data source can bypass a busy pool or PgBouncer.
 */
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface QuorateDataSource {}
