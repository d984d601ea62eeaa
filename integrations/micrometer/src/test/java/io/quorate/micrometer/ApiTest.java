package io.quorate.micrometer;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
