package io.quorate.backup;

import io.quorate.api.testing.ApiContract;

final class ApiTest extends ApiContract {}
