package io.quorate.spring;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Gives an exception the HTTP status 409. With 503, gateways would eject a healthy instance. With
 * {@code ResponseStatus} on the exception itself, the compiler would warn in applications without spring-web.
 */
@ResponseStatus(HttpStatus.CONFLICT)
@Retention(RetentionPolicy.RUNTIME)
@interface Conflict {}
