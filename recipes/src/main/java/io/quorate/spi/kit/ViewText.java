package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import io.quorate.internal.Printable;
import io.quorate.spi.BackendView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link BackendView} as text, for a backend that sends it to another process. It has one line for the whole and one
 * for each member, with tabs between the fields. A reader ignores other lines and further fields, so that a later
 * release can add some. An unknown number is written as -1. Latencies and the numbers of sessions are left out.
 */
@ForAuthors
public final class ViewText {

    private static final String WHOLE = "Quorum: ";
    private static final String MEMBER = "Quorum member: ";
    private static final int MAX_FIELD = 2_000;

    private ViewText() {}

    /** Returns the lines of a view. Each field is escaped, and cut after 2,000 characters. */
    public static List<String> format(BackendView view) {
        String whole = line(
                WHOLE,
                view.kind(),
                view.available(),
                view.cluster().orElse(""),
                view.failuresTolerated().orElse(-1));
        return Stream.concat(Stream.of(whole), view.members().stream().map(ViewText::lineOf))
                .toList();
    }

    private static String lineOf(BackendView.Member member) {
        return line(
                MEMBER,
                member.name(),
                member.role(),
                member.epoch().orElse(-1),
                member.connections().orElse(-1),
                member.behind().orElse(-1),
                member.alert().orElse(""),
                member.address().orElse(""),
                member.voter());
    }

    private static String line(String prefix, Object... fields) {
        return Stream.of(fields)
                .map(field -> Printable.printable(field.toString(), MAX_FIELD))
                .collect(Collectors.joining("\t", prefix, ""));
    }

    /** Reads a view; empty if the text has none, or one that this release cannot read. */
    public static Optional<BackendView> parse(String text) {
        try {
            List<BackendView.Member> members =
                    fields(text, MEMBER).map(ViewText::member).toList();
            return fields(text, WHOLE)
                    .findFirst()
                    .map(whole -> new BackendView(
                            whole[0], Boolean.parseBoolean(whole[1]), members, text(whole[2]), count(whole[3])));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private static Stream<String[]> fields(String text, String prefix) {
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).split("\t", -1));
    }

    private static BackendView.Member member(String[] fields) {
        return new BackendView.Member(
                fields[0],
                BackendView.Role.valueOf(fields[1]),
                number(fields[2]),
                Optional.empty(),
                count(fields[3]),
                OptionalInt.empty(),
                number(fields[4]),
                text(fields[5]),
                text(fields[6]),
                Boolean.parseBoolean(fields[7]));
    }

    private static Optional<String> text(String field) {
        return Optional.of(field).filter(text -> !text.isEmpty());
    }

    private static OptionalLong number(String field) {
        long number = Long.parseLong(field);
        return number < 0 ? OptionalLong.empty() : OptionalLong.of(number);
    }

    private static OptionalInt count(String field) {
        int count = Integer.parseInt(field);
        return count < 0 ? OptionalInt.empty() : OptionalInt.of(count);
    }
}
