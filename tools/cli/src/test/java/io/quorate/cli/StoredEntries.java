package io.quorate.cli;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads all entries of a namespace. */
final class StoredEntries {

    private static final int MAX_LINE = 200;

    /** The parts that differ between two runs. */
    private static final Pattern VARIABLE = Pattern.compile(String.join(
            "|",
            "0x\\p{XDigit}+", // a session
            "(?<=~)\\p{XDigit}+(?=-)|(?<=payloads/)\\p{XDigit}+", // the session in the id of a task
            "(?<=-)\\p{XDigit}{32}(?=-)", // the id of a ticket
            "(?<=of\\dn)\\p{XDigit}{10}", // the hashes in the label of a party
            "(?<!quorate [a-z ]{1,30})\\d+(\\.\\d+)?")); // any number but the version in a heading

    private StoredEntries() {}

    static List<Entry> of(Quorate client) {
        Session session = client.context().session().join();
        return session.list(Key.ROOT, Listing.Content.KEYS, Read.LATEST).join().keys().stream()
                .flatMap(root -> session.snapshot(root).join().entries().stream())
                .toList();
    }

    /** Returns each key with each line of its value, and with {@code #} in place of numbers and ids. */
    static SortedSet<String> forms(Quorate client) {
        SortedSet<String> forms = new TreeSet<>();
        for (Entry entry : of(client)) {
            String key = masked(entry.key().toString()) + (entry.isSessionOwned() ? " (session)" : "");
            byte[] value = entry.optionalValue().orElse(Bytes.EMPTY).toByteArray();
            if (value.length == 0) {
                forms.add(key);
            }
            new String(value, StandardCharsets.ISO_8859_1)
                    .lines()
                    .forEach(line -> forms.add(key + " [" + masked(line) + "]"));
        }
        return forms;
    }

    private static String masked(String text) {
        String masked = VARIABLE.matcher(text).replaceAll("#").replaceAll("[^ -~]", ".");
        return masked.substring(0, Math.min(masked.length(), MAX_LINE));
    }
}
