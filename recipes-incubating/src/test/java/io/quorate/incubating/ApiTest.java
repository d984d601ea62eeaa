package io.quorate.incubating;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
