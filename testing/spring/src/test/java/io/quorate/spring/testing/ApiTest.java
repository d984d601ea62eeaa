package io.quorate.spring.testing;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
