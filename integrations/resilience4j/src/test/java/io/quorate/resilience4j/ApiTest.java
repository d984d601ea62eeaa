package io.quorate.resilience4j;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
