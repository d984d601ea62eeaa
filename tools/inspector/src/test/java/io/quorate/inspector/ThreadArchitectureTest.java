package io.quorate.inspector;

import io.quorate.architecture.testing.ThreadRules;
import io.quorate.inspector.internal.RequestThreads;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

@Gate
class ThreadArchitectureTest {

    @Test
    void threadsInheritNothing() {
        ThreadRules.checkModule(RequestThreads.class.getName());
    }
}
