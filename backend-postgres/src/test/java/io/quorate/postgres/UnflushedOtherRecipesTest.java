package io.quorate.postgres;

import io.quorate.suite.testing.OtherRecipes;
import io.quorate.support.Full;

@Full
final class UnflushedOtherRecipesTest extends OtherRecipes implements OnUnflushedPostgres {}
