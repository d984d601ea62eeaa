package io.quorate.inspector;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
