package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Marks the {@link javax.sql.DataSource} bean in whose database Quorate keeps its tables. Without this annotation,
 * Quorate uses your application's data source, or the primary one if there are several. If you set {@code quorate.uri},
 * Quorate connects to that URI instead.
 *
 * <p>Declare the bean with {@code @Bean(defaultCandidate = false)} if Spring Boot should still create the application's
 * own data source. You can use such a second data source to bypass a busy pool or PgBouncer.
 *
 * <p>PostgreSQL can refuse a commit from an instance that has lost its lock. This protection covers only transactions
 * in the database of the marked data source. Your transactions may reach that database through any data source.
 */
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface QuorateDataSource {}
