package io.quorate.value;

import io.quorate.testing.OnModel;
import io.quorate.value.testing.IdContract;
import io.quorate.value.testing.ValueContract;
import org.junit.jupiter.api.Nested;

/** The contracts of atomic values and id generators on the model backend. */
final class ModelValueContractTest {

    @Nested
    final class IdSuite extends IdContract implements OnModel {}

    @Nested
    final class ValueSuite extends ValueContract implements OnModel {}
}
