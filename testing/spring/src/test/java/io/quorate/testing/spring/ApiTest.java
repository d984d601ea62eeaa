package io.quorate.testing.spring;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
