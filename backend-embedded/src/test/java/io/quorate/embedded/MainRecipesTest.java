package io.quorate.embedded;

import io.quorate.suite.testing.MainRecipes;
import io.quorate.support.Gate;

@Gate
final class MainRecipesTest extends MainRecipes implements OnThreeMembers {}
