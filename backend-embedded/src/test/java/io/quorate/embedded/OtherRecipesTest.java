package io.quorate.embedded;

import io.quorate.suite.testing.OtherRecipes;
import io.quorate.support.Gate;

@Gate
final class OtherRecipesTest extends OtherRecipes implements OnThreeMembers {}
