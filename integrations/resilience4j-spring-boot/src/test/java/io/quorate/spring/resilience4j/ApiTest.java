package io.quorate.spring.resilience4j;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
