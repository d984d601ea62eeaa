package io.quorate.embedded.testing;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
