package io.quorate.spring;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
