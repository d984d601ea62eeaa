package io.quorate.embedded;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
