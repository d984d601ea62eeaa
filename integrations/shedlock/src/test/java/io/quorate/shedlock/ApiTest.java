package io.quorate.shedlock;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
