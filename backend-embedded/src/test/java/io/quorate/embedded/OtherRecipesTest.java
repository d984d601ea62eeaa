package io.quorate.embedded;

import io.quorate.suite.testing.OtherRecipes;
import io.quorate.support.Full;

@Full
final class OtherRecipesTest extends OtherRecipes implements OnThreeMembers {}
