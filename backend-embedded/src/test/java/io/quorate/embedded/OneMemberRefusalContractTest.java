package io.quorate.embedded;

import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;

/** The contract of refusals for a session that has all its 10,000 watches, while other sessions have room. */
final class OneMemberRefusalContractTest extends RefusalContract implements OnOneMember {

    @Override
    protected Limit newLimit() {
        return FilledLimit.WATCHES;
    }
}
