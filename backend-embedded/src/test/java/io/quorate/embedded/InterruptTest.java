package io.quorate.embedded;

import io.quorate.recipes.testing.InterruptContract;
import io.quorate.support.Gate;

@Gate
final class InterruptTest extends InterruptContract implements OnThreeMembers {

    @Override
    protected boolean hasAllCalls() {
        return true;
    }
}
