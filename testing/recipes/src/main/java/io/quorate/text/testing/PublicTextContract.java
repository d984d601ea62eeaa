package io.quorate.text.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.Printable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The public constructors and static methods of a module escape foreign text in their logs, errors and results. */
public interface PublicTextContract {

    /** Returns the public types of the module. */
    Stream<Class<?>> exportedTypes() throws Exception;

    /** Calls each public method with hostile text, and checks the messages that result. */
    @Test
    default void publicMethodsEscapeForeignText() throws Exception {
        assertThat(HostileCalls.messages(exportedTypes())).allMatch(Printable::isPrintable);
    }
}
