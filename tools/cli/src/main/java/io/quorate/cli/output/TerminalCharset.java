package io.quorate.cli.output;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** The encoding of a standard stream. It follows the locale, whereas Java's default is always UTF-8. */
public final class TerminalCharset {

    private TerminalCharset() {}

    /** Returns the encoding of {@code stdin}, {@code stdout} or {@code stderr}. */
    public static Charset of(String stream) {
        Charset charset = Charset.forName(System.getProperty(stream + ".encoding", "UTF-8"), StandardCharsets.UTF_8);
        // Cron and systemd set no locale, and Java would print a question mark for each character outside ASCII.
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }
}
