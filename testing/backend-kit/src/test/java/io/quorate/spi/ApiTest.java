package io.quorate.spi;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
