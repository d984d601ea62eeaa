package io.quorate.remote;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
