package io.quorate.postgres;

import io.quorate.suite.testing.MainRecipes;
import io.quorate.support.Gate;

@Gate
final class MainRecipesTest extends MainRecipes implements OnPostgres {}
