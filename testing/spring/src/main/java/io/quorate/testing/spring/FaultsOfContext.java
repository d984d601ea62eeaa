package io.quorate.testing.spring;

import io.quorate.testing.junit.Faults;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Passes the faults of the context's backend to test methods. */
final class FaultsOfContext implements ParameterResolver {

    private static Faults faults(ExtensionContext context) {
        return SpringExtension.getApplicationContext(context)
                .getBean(TestBackend.class)
                .faults();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Faults.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return faults(context);
    }
}
