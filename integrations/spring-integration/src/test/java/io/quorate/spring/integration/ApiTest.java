package io.quorate.spring.integration;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
