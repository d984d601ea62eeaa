package io.quorate.testing.junit;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
