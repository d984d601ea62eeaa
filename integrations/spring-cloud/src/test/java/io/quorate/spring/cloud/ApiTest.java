package io.quorate.spring.cloud;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
