package io.quorate.postgres;

import io.quorate.suite.testing.MainRecipes;
import io.quorate.support.Full;

@Full
final class UnflushedMainRecipesTest extends MainRecipes implements OnUnflushedPostgres {}
