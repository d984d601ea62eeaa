package io.quorate.cli;

import io.quorate.architecture.testing.ThreadRules;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

@Gate
class ThreadArchitectureTest {

    @Test
    void threadsInheritNothing() {
        // The event loop of a session calls this factory.
        ThreadRules.checkModule("io.quorate.cli.connect.MemberHandles");
    }
}
