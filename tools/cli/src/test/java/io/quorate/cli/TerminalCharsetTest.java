package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command writes in the encoding that the JVM reports for its terminal. */
@Gate
@EnabledOnOs(OS.LINUX)
final class TerminalCharsetTest {

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, ISO-8859-1", "IBM850, IBM850", "US-ASCII, UTF-8"})
    void messageHasTheEncodingOfTheTerminal(String terminal, Charset expected) throws Exception {
        // The shell makes the argument, so that the locale of this JVM does not matter.
        List<String> words = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" \"$(printf 'caf\\303\\251')\"", "sh"));
        words.addAll(Commands.java());
        words.addAll(List.of("-Dstderr.encoding=" + terminal, QuorateCommand.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), expected))
                .contains("caf\u00e9");
        assertThat(process.waitFor()).isNotZero();
    }
}
