package io.quorate.postgres;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
