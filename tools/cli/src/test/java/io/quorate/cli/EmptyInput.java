package io.quorate.cli;

import java.io.InputStream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives each test an empty standard input. Maven keeps the real one open, so a command's question would hang. */
final class EmptyInput implements BeforeEachCallback, AfterEachCallback {

    private final InputStream original = System.in;

    @Override
    public void beforeEach(ExtensionContext context) {
        System.setIn(InputStream.nullInputStream());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        System.setIn(original);
    }
}
