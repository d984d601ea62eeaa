package io.quorate.inspector.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces the standard input and output")
final class InspectedLockTest {

    @Test
    void examplePrintsTheAddressOfThePage() throws Exception {
        InputStream in = System.in;
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try {
            System.setIn(InputStream.nullInputStream());
            System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
            InspectedLock.main(new String[0]);
        } finally {
            System.setIn(in);
            System.setOut(out);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8)).containsPattern("Look for token \\d+ at http://");
    }
}
